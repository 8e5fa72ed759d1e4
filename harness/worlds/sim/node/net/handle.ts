import { AsyncResource } from 'node:async_hooks';
import type { Handle, NodeProcess } from '../process.ts';

/** What all simulated libuv handles have in common. Node.js calls these methods as it would the native ones. */
export class SimulatedHandle {
  readonly fd = -1;
  // Private fields keep the simulator's objects out of the output when a program logs a socket.
  readonly #owner: NodeProcess;
  readonly #keepAlive: Handle;
  readonly #type: string;
  #context: AsyncResource;

  constructor(owner: NodeProcess, type: string) {
    this.#owner = owner;
    this.#keepAlive = owner.createHandle(type);
    this.#type = type;
    this.#context = new AsyncResource(type);
  }

  get owner(): NodeProcess {
    return this.#owner;
  }

  /** The async context in which the handle receives data. */
  protected get context(): AsyncResource {
    return this.#context;
  }

  getAsyncId(): number {
    return this.#context.asyncId();
  }

  getProviderType(): string {
    return this.#type;
  }

  /** An HTTP agent calls this when it gives the connection to another request. */
  asyncReset(): void {
    this.#context = new AsyncResource(this.#type);
  }

  ref(): void {
    this.#keepAlive.ref();
  }

  unref(): void {
    this.#keepAlive.unref();
  }

  hasRef(): boolean {
    return this.#keepAlive.hasRef();
  }

  close(done?: () => void): void {
    this.setActive(false);
    if (done !== undefined) this.#owner.defer(0, done);
  }

  protected setActive(isActive: boolean): void {
    this.#keepAlive.setActive(isActive);
  }
}
