/** The handles that keep one process alive. */
import type { Handle } from './process.ts';

export class ProcessHandle implements Handle {
  readonly type: string;
  readonly #alive: Set<ProcessHandle>;
  #isActive = false;
  #hasRef = true;

  /** @param alive The process's handles that are both active and referenced. */
  constructor(type: string, alive: Set<ProcessHandle>) {
    this.type = type;
    this.#alive = alive;
  }

  setActive(isActive: boolean): void {
    this.#isActive = isActive;
    this.#update();
  }

  ref(): void {
    this.#hasRef = true;
    this.#update();
  }

  unref(): void {
    this.#hasRef = false;
    this.#update();
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  #update(): void {
    if (this.#isActive && this.#hasRef) this.#alive.add(this);
    else this.#alive.delete(this);
  }
}
