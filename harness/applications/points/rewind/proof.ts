/** What shows that an application has not followed a rewind of its stores, because it keeps something in its memory. */

import { isWrite } from '#harness/core/calls/effects';
import { seconds } from '#harness/core/model/define';
import type { Call, Nanos, Operation } from '#harness/core/model/types';
import { without } from '#harness/core/util/groups';
import { httpStatusOf, isAccepted } from '#harness/service/actions/answers';
import { signatureOf } from '../calls/traffic.ts';
import { factsOf } from '../check/facts.ts';
import { valuesIn } from '../check/rules.ts';
import type { Executor } from '../execute/executor.ts';
import type { FlowRunner, Instance } from '../execute/flows.ts';
import type { Execution, Snapshot, View } from '../model.ts';

/** A rewound state no longer works. Whatever was run from it is void, and the next start is made in another way. */
export class Stale extends Error {}

/** No rewind makes a recorded request do what it did. */
export class LeftOut extends Error {}

/** @param writes the signatures of the writes that the request is known to make */
export function whyUnfaithful(
  operation: Operation,
  calls: readonly Call[],
  writes: readonly string[],
): string | undefined {
  if (!isAccepted(operation)) {
    const status = httpStatusOf(operation.completion);
    return status < 300 ? 'it is not accepted' : `it gets HTTP ${status}`;
  }
  const [missing] = without(writes, calls.filter(isWrite).map(signatureOf));
  return missing && `it omits \`${(JSON.parse(missing) as readonly string[]).at(-1)}\``;
}

/** A signed token has the second in which it was made. */
const clockTick = seconds(1.1);

/** The read that still shows the effect of a step. Call it after that was undone. */
export async function staleRead(
  flows: Pick<FlowRunner, 'view' | 'executor'>,
  instance: Instance,
  done: Execution,
): Promise<string | undefined> {
  const step = (done.operations[0] as Operation).action;
  if (readShowing(done, await flows.view(instance, step)) === undefined) return undefined;
  await flows.executor.controls.sleep(clockTick);
  return readShowing(done, await flows.view(instance, step));
}

function readShowing(done: Execution, undone: View): string | undefined {
  const [before] = done.snapshots[0]?.views[0] ?? [];
  if (before === undefined) return undefined;
  const snapshot: Snapshot = {
    checkpoint: 'at once',
    stores: [],
    providers: [],
    views: [[before, undone]],
    answered: [],
  };
  // A value that is new in every answer, such as a token, has always replaced the same one.
  const changes = [...factsOf({ ...done, snapshots: [snapshot] }).values()].filter(
    ({ aspect }) => aspect === 'count' || aspect === 'added',
  );
  return changes.find((fact) => valuesIn([done], fact)[0] === fact.value)?.subject;
}

/** A token may expire, and a session may end with its process. */
const trustedFor = seconds(60);

/** Whether a state that worked at that time has to be tried again. */
export function isProofOld({ controls, now }: Executor, provenAt: Nanos): boolean {
  const kill = controls.recorder.soFar().faults.findLast(({ options }) => options.fault === 'kill-after');
  return now() - provenAt > trustedFor || (kill !== undefined && kill.from > provenAt);
}
