/** `WeakRef` and `FinalizationRegistry` that do not depend on garbage collection, which happens at arbitrary times. */

/** Never loses its target. */
export class StrongRef<T> {
  readonly #target: T;

  constructor(target: T) {
    this.#target = target;
  }

  deref(): T {
    return this.#target;
  }
}

/** Never calls back, which the specification allows. */
export class InertFinalizationRegistry {
  register(): void {}

  unregister(): boolean {
    return false;
  }
}
