/** Message channels within one process. The real ones deliver through the real event loop. */
import type { Handle, NodeProcess } from '../process.ts';

type Listener = (value: unknown) => void;

/** The part of `MessagePort` that `BroadcastChannel` shares. */
class Receiver extends EventTarget {
  protected readonly handle: Handle;
  protected isClosed = false;
  readonly #owner: NodeProcess;
  readonly #queue: unknown[] = [];
  #isStarted = false;
  #onmessage: ((event: Event) => void) | null = null;

  constructor(owner: NodeProcess) {
    super();
    this.#owner = owner;
    this.handle = owner.createHandle('MessagePort');
    super.addEventListener('message', (event) => this.#onmessage?.(event));
  }

  get onmessage(): ((event: Event) => void) | null {
    return this.#onmessage;
  }

  set onmessage(listener) {
    this.#onmessage = listener;
    if (listener) this.start();
    else this.handle.setActive(false);
  }

  override addEventListener(...parameters: Parameters<EventTarget['addEventListener']>): void {
    super.addEventListener(...parameters);
    if (parameters[0] === 'message') this.start();
  }

  start(): void {
    this.handle.setActive(!this.isClosed);
    this.#isStarted = true;
    for (const _ of this.#queue) this.#deliverLater();
  }

  close(): void {
    this.isClosed = true;
    this.handle.setActive(false);
  }

  ref(): this {
    this.handle.ref();
    return this;
  }

  unref(): this {
    this.handle.unref();
    return this;
  }

  hasRef(): boolean {
    return this.handle.hasRef();
  }

  protected receive(data: unknown): void {
    if (this.isClosed) return;
    this.#queue.push(data);
    if (this.#isStarted) this.#deliverLater();
  }

  protected takeMessage(): { message: unknown } | undefined {
    return this.#queue.length === 0 ? undefined : { message: this.#queue.shift() };
  }

  /** Takes as long as an immediate, because schedulers use a channel in place of one. */
  protected later(action: () => void): void {
    this.#owner.builtin<typeof import('node:timers')>('timers').setImmediate(action);
  }

  #deliverLater(): void {
    this.later(() => {
      const next = this.takeMessage();
      if (next !== undefined)
        this.dispatchEvent(Object.assign(new Event('message'), { data: next.message, ports: [] }));
    });
  }
}

class MessagePort extends Receiver {
  /** The bundler renames a class that refers to itself. */
  static override readonly name = 'MessagePort';
  #peer: MessagePort | undefined;
  readonly #listeners = new Map<Listener, (event: Event) => void>();

  static pair(owner: NodeProcess): { port1: MessagePort; port2: MessagePort } {
    const [port1, port2] = [new MessagePort(owner), new MessagePort(owner)];
    [port1.#peer, port2.#peer] = [port2, port1];
    return { port1, port2 };
  }

  static receiveNow = (port: MessagePort): unknown => port.takeMessage();

  postMessage(value: unknown, transfer?: ArrayBuffer[] | { transfer: ArrayBuffer[] }): void {
    this.#peer?.receive(structuredClone(value, Array.isArray(transfer) ? { transfer } : transfer));
  }

  override close(): void {
    const peer = this.#peer;
    this.#peer = undefined;
    if (this.isClosed) return;
    super.close();
    this.later(() => {
      this.dispatchEvent(new Event('close'));
      peer?.close();
    });
  }

  on(type: string, listener: Listener, once = false): this {
    const adapter = (event: Event): void => {
      if (once) this.off(type, listener);
      listener(type === 'message' ? Reflect.get(event, 'data') : event);
    };
    this.#listeners.set(listener, adapter);
    this.addEventListener(type, adapter);
    return this;
  }

  once(type: string, listener: Listener): this {
    return this.on(type, listener, true);
  }

  off(type: string, listener: Listener): this {
    const adapter = this.#listeners.get(listener);
    if (adapter !== undefined) this.removeEventListener(type, adapter);
    this.#listeners.delete(listener);
    if (this.#listeners.size === 0 && this.onmessage === null) this.handle.setActive(false);
    return this;
  }

  removeListener(type: string, listener: Listener): this {
    return this.off(type, listener);
  }
}

export function createMessaging(owner: NodeProcess): Record<string, unknown> {
  const open = new Set<BroadcastChannel>();

  class BroadcastChannel extends Receiver {
    readonly name: string;

    constructor(name: string) {
      super(owner);
      this.name = String(name);
      open.add(this);
      this.start();
    }

    postMessage(value: unknown): void {
      if (this.isClosed) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
      for (const other of open) if (other !== this && other.name === this.name) other.receive(structuredClone(value));
    }

    override close(): void {
      open.delete(this);
      super.close();
    }
  }

  class MessageChannel {
    constructor() {
      Object.assign(this, MessagePort.pair(owner));
    }
  }

  return { MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort: MessagePort.receiveNow };
}
