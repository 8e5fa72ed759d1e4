/**
 * Checks the requests that look like writes but were classified as reads, such as `POST /search`. They may still have
 * written to the application's memory, or to a store that is not observed.
 */

import { stepIdOf, stepNameOf } from '#harness/core/model/flow-step';
import { groupsOf } from '#harness/core/util/groups';
import { isAccepted } from '#harness/service/actions/answers';
import { isWrite as asksToWrite } from '../../record/capture/exchange.ts';
import { factsOf } from '../check/facts.ts';
import { whyRefused } from '../learn/pairs.ts';
import type { Fact, Snapshot, View } from '../model.ts';
import type { Recorded } from './model.ts';
import { type RestoreMethod, restore } from './restore/methods.ts';
import { type RecordedRunner, recordedInstance } from './runner.ts';

/**
 * Returns the reads that have the HTTP method of a write. Of several with the same route and shape, the first is kept.
 */
export function postedReadsAmong(requests: readonly Recorded[]): readonly Recorded[] {
  const posted = requests.filter(({ role, exchange }) => role === 'read' && asksToWrite(exchange));
  return groupsOf(posted, ({ step }) => stepIdOf(step)).map(([first]) => first);
}

/**
 * Checks that a POST changes nothing that a client can read. It reads twice before the POST, so that it can ignore the
 * fields that change by themselves. Resolves to undefined if the check passes, and otherwise to the reason.
 */
export async function whyNotReadOnly(
  flows: RecordedRunner,
  request: Recorded,
  method: RestoreMethod,
): Promise<string | undefined> {
  const { step, route } = request;
  const unread = flows.stepsAround(step).filter((other) => stepNameOf(other) === route);
  flows.executor.progress(['step', `checking that \`${route}\` only reads`]);
  await restore(flows, request, method);
  const first = await flows.view(recordedInstance, step, { unread });
  const second = await flows.view(recordedInstance, step, { unread });
  const operation = await flows.perform(recordedInstance, step);
  if (!isAccepted(operation)) return `after ${method.name}, ${whyRefused(operation)}`;
  const third = await flows.view(recordedInstance, step, { unread });

  const fieldOf = ({ subject, path }: Fact): string => subject + path;
  const volatile = changesBetween(flows, first, second).map(fieldOf);
  const change = changesBetween(flows, second, third).find((fact) => !volatile.includes(fieldOf(fact)));
  return change && `it changes the answer of \`${stepNameOf(change.subject)}\`, but no call of it was seen to write`;
}

/** Returns the differences between two rounds of the same reads. */
function changesBetween(flows: RecordedRunner, before: View, after: View): readonly Fact[] {
  const snapshot: Snapshot = {
    checkpoint: 'at once',
    stores: [],
    providers: [],
    views: [[before, after]],
    answered: [],
  };
  const facts = factsOf({ ...flows.originOf([]), accepted: [], operations: [], calls: [], snapshots: [snapshot] });
  return [...facts.values()].filter(({ aspect }) => aspect !== 'answer');
}
