/** Each try has a history of its own, which begins with a part of a recorded one. */

import type { Recorder } from '../core/history/history.ts';
import type { Interval } from '../core/measure/phases.ts';
import { hookFault, hookOutcomeNote } from '../core/model/steps.ts';
import type { Completion, History, Nanos, NodeEvent, NodeId } from '../core/model/types.ts';
import { itemAt } from '../core/util/asserted.ts';

const unanswered: Completion = { type: 'info', error: 'the node crashed' };

/**
 * Records what began in the interval. What had not ended by its end gets an unknown outcome.
 *
 * @param shift is added to each time
 */
export function copyPart(recorder: Recorder, history: History, { from, to }: Interval, shift: Nanos = 0): void {
  const isInside = (at: Nanos | undefined): at is Nanos => at !== undefined && from <= at && at <= to;
  const endOf = (at: Nanos | undefined): Nanos => shift + (isInside(at) ? at : to);
  for (const operation of history.operations.filter(({ calledAt }) => isInside(calledAt))) {
    const { process, node, calledAt, returnedAt, completion } = operation;
    const index = recorder.invoke(operation, process, node, shift + calledAt, 'main');
    recorder.complete(index, isInside(returnedAt) ? completion : unanswered, endOf(returnedAt));
  }
  for (const event of history.events.filter(({ at }) => isInside(at)))
    recorder.event({ ...event, at: shift + event.at });
  for (const { id: _, until, healed, ...fault } of history.faults.filter((one) => isInside(one.from))) {
    const id = recorder.fault({ ...fault, from: shift + fault.from });
    recorder.heal(id, endOf(until), healed);
    if (fault.nemesis === hookFault && !isInside(until))
      recorder.event(hookOutcome(endOf(until), itemAt(fault.nodes, 0), String(fault.options.action), unanswered));
  }
}

export const hookOutcome = (at: Nanos, node: NodeId, action: string, { type }: Completion): NodeEvent => ({
  at,
  node,
  kind: 'note',
  name: hookOutcomeNote,
  data: { action, type },
});

export function hasUnfinishedHook({ events }: History): boolean {
  const last = events.findLast(({ name }) => name === hookOutcomeNote);
  return last !== undefined && Object(last.data).type !== 'ok';
}
