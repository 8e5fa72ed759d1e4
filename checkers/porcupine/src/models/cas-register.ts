// A failed compare-and-set has two common interpretations. In Porcupine's etcd model it shows that the value was not
// `from`. In Jepsen and Knossos it did not happen. The verdict can depend on the choice, so it is an option, and the
// default is the weaker claim.

import { decideCasRegister } from '../decide-register/cas-register.ts';
import { defineModel } from '../model.ts';
import { canonicalKey, sameJson } from '../util/key.ts';
import { groupBy } from '../util/lists.ts';
import { casKey, readKey, writeKey } from './class-keys.ts';

/** An operation of `casRegister`. */
export type CasRegisterInput<V> =
  | { readonly action: 'read' }
  | { readonly action: 'write'; readonly value: V }
  | { readonly action: 'cas'; readonly from: V; readonly to: V };

/** Options for `casRegister`. */
export interface CasRegisterOptions<V> {
  /** The value before the first write. */
  readonly initial: V;
  /**
   * What a compare-and-set that returned `false` means. `'observation'`: the value was not `from`. `'nothing'`: it did
   * not happen. Default: `'nothing'`.
   */
  readonly failedCas?: 'observation' | 'nothing' | undefined;
}

/** A register with compare-and-set. A read returns the value, and a `cas` returns whether it swapped. */
export function casRegister<V>({ initial, failedCas = 'nothing' }: CasRegisterOptions<V>) {
  return defineModel<V, CasRegisterInput<V>, V | boolean>({
    name: 'cas-register',
    init: initial,
    step(state, input, output) {
      if (input.action === 'write') return input.value;
      if (input.action === 'read') return output === undefined || sameJson(output, state) ? state : undefined;
      const matches = sameJson(state, input.from);
      if (output === undefined) return matches ? input.to : state;
      if (output === true) return matches ? input.to : undefined;
      return matches && failedCas === 'observation' ? undefined : state;
    },
    readOnly: (input, output) => input.action === 'read' || (input.action === 'cas' && output === false),
    decide: (operations) => decideCasRegister({ initial, failedCas }, operations),
    overwrites: (input) => input.action === 'write',
    pin(operations) {
      // A value is held during a single interval only if it is produced once. Lost operations count, because they may
      // have taken effect.
      const produced = [initial];
      for (const { input, output, return: returned } of operations) {
        if (input.action === 'write') produced.push(input.value);
        if (input.action === 'cas' && (returned === undefined || output !== false)) produced.push(input.to);
      }
      const byKey = groupBy(produced, canonicalKey);
      return (input, output) => {
        const needsState = input.action === 'read' ? output !== undefined : input.action === 'cas' && output === true;
        if (!needsState) return undefined;
        const key = canonicalKey(input.action === 'cas' ? input.from : output);
        return byKey.get(key)?.length === 1 ? key : undefined;
      };
    },
    classKey(input, output) {
      if (input.action === 'cas') return casKey(input.from, input.to, output);
      return input.action === 'read' ? readKey(output) : output === undefined ? writeKey(input.value) : undefined;
    },
    supposeLost: (input) => (input.action === 'cas' ? true : undefined),
  });
}
