/** Finds how the call of a hook ended. */
import { type HookOutcome, hookOutcomeNote } from '../model/steps.ts';
import type { Fault, History } from '../model/types.ts';

/** Undefined if it never did. The calls of one hook must not overlap at a node. */
export function outcomeOfHook({ events }: History, { nodes, options, from }: Fault): HookOutcome | undefined {
  const note = events.find(
    ({ name, node, at, data }) =>
      name === hookOutcomeNote && node === nodes[0] && at > from && (data as HookOutcome).action === options.action,
  );
  return note?.data as HookOutcome | undefined;
}
