import { defineModel } from '../model.ts';
import { sameJson } from '../util/key.ts';

/** An operation of `multiRegister`: a transaction of reads and writes. */
export interface MultiRegisterInput<V> {
  readonly action: 'transaction';
  readonly steps: readonly (
    | { readonly action: 'read'; readonly key: string }
    | { readonly action: 'write'; readonly key: string; readonly value: V }
  )[];
}

/** Options for `multiRegister`. */
export interface MultiRegisterOptions<V> {
  /** The initial values, by key. */
  readonly initial: Readonly<Record<string, V>>;
  /**
   * The initial value of keys that are not in `initial`. Default: none, so a read of such a key cannot return a value
   * before a write.
   */
  readonly otherwise?: V | undefined;
}

/**
 * Registers that are read and written in atomic transactions, like Knossos' multi-register. A read sees the earlier
 * writes of its own transaction. Omit failed transactions from the history. Of a lost transaction, only the writes
 * count.
 *
 * The output has one element per step: the value read, or `undefined` for writes and unobserved reads. Unlike nil in
 * Knossos, `null` is an ordinary value.
 */
export function multiRegister<V>({ initial, otherwise }: MultiRegisterOptions<V>) {
  return defineModel<Readonly<Record<string, V>>, MultiRegisterInput<V>, readonly (V | undefined)[]>({
    name: 'multi-register',
    init: initial,
    step(state, { steps }, output) {
      let after = state;
      for (const [i, step] of steps.entries()) {
        if (step.action === 'write') {
          after = { ...after, [step.key]: step.value };
        } else {
          const seen = output?.[i];
          const held = Object.hasOwn(after, step.key) ? after[step.key] : otherwise;
          if (seen !== undefined && !sameJson(seen, held)) return undefined;
        }
      }
      return after;
    },
    readOnly: ({ steps }) => steps.every(({ action }) => action === 'read'),
  });
}
