/** The hooks `leave` and `join` of a log and of a quorum store. */

import type { History } from '#harness/core/model/types';
import { type Need, needsHook } from '../definition.ts';
import type { Injected } from '../history.ts';
import { callsOf, hasSucceeded } from '../hooks.ts';

export const membershipHooks = ['leave', 'join'];

/** Tells `requireNeeds` that each of the two hooks needs the other, and also `needs`. */
export const membershipNeeds = <Promises>(...needs: Need<Promises>[]): Record<string, Need<Promises>[]> => ({
  leave: [needsHook('join'), ...needs],
  join: [needsHook('leave')],
});

/** Lists the times in which a node may not have been a member, as faults of that node: from each `leave` until a `join` has succeeded. */
export function removalsOf(history: History): Injected[] {
  const joins = callsOf(history, 'join').filter(hasSucceeded);
  return callsOf(history, 'leave').map((leave) => {
    const join = joins.find(({ from, options }) => from > leave.from && options.input === leave.options.input);
    return { ...leave, nodes: [String(leave.options.input)], until: join?.until ?? Number.POSITIVE_INFINITY };
  });
}
