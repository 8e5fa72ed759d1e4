// A register with compare-and-set. Opinions differ on the failed one: Porcupine's etcd model holds that the value was then
// not `from`, Jepsen and Knossos that the operation did not happen, which says nothing. Histories exist whose verdict
// depends on it, so it is a choice, and the second, which claims less, is the default.

import { decideCasRegister } from '../decide-register/cas-register.ts';
import { canonicalKey, sameJson } from '../key.ts';
import { groupBy } from '../lists.ts';
import { defineModel } from '../model.ts';
import { casKey, readKey, writeKey } from './class-keys.ts';

export type CasRegisterInput<V> =
  | { readonly action: 'read' }
  | { readonly action: 'write'; readonly value: V }
  | { readonly action: 'cas'; readonly from: V; readonly to: V };

export interface CasRegisterOptions<V> {
  readonly initial: V;
  /** `observation`: a cas that returned false saw another value than `from`. `nothing` (default): it says nothing. */
  readonly failedCas?: 'observation' | 'nothing' | undefined;
}

/** Outputs: a read's is the value; a cas's is whether it swapped; `undefined` means not seen. */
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
      // A value is there during one stretch only if it is made once. Lost operations count, since each may have taken effect.
      const made = [initial];
      for (const { input, output, return: returned } of operations) {
        if (input.action === 'write') made.push(input.value);
        if (input.action === 'cas' && (returned === undefined || output !== false)) made.push(input.to);
      }
      const byKey = groupBy(made, canonicalKey);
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
