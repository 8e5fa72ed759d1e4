/** Records the calls that follow one request without faults. */

import { isWrite } from '#harness/core/calls/effects';
import { milliseconds } from '#harness/core/model/define';
import type { Call, Nanos, Operation } from '#harness/core/model/types';
import type { Sample } from '../calls/samples.ts';
import { numbered, ownCalls } from '../calls/traffic.ts';
import type { Executor, Request } from '../execute/executor.ts';
import { finish, prepare, sampleQuiet } from '../execute/steps.ts';

export interface Recording {
  readonly request: Request;
  /** The request's own, or that of an earlier step that was not accepted. */
  readonly operation: Operation;
  /** When the invariants held again, if they had to wait for work. Otherwise when the request was sent. */
  readonly settledAt: Nanos;
  readonly endedAt: Nanos;
  /** Includes the background traffic, of which more may be known later. */
  readonly calls: readonly Call[];
}

/**
 * Resolves to undefined if an invariant did not hold.
 *
 * @param delay how much longer than usual to wait for calls
 */
export async function record(executor: Executor, fresh: Request, delay: Nanos = 0): Promise<Recording | undefined> {
  const prepared = await prepare(executor, fresh);
  if (prepared === undefined) return undefined;
  const since = executor.now();
  if ('refused' in prepared)
    return { request: fresh, operation: prepared.refused, settledAt: since, endedAt: since, calls: [] };
  const { request } = prepared;
  const operation = await executor.ended(executor.send(request));
  const isRejected = operation.completion.type === 'fail';
  // The invariants are read late, so that their calls do not mix with the request's.
  await executor.untilQuiet(since, request.key, isRejected ? milliseconds(200) : sampleQuiet);
  const readAt = executor.now();
  if (!(await executor.settle(request.action))) return undefined;
  const settledAt = executor.now();
  if (!isRejected) await executor.untilQuiet(since, request.key, sampleQuiet + delay);
  await executor.calls.flush();
  const isStillWorking = executor.ownSince(readAt, request.key).some((call) => call.hasKey || isWrite(call));
  const calls = executor
    .withoutReads(executor.answeredSince(since))
    .filter(({ sentAt }) => isStillWorking || sentAt < readAt);
  const recording = {
    request,
    operation,
    settledAt: isStillWorking ? settledAt : since,
    endedAt: executor.now(),
    calls,
  };
  if (!(await finish(executor, request, operation))) return recording;
  await executor.untilQuiet(recording.endedAt, request.key, sampleQuiet);
  return (await executor.settle()) ? recording : undefined;
}

export function sampleOf({ background }: Executor, { request, operation, endedAt, calls }: Recording): Sample {
  const { calledAt: sentAt, returnedAt: answeredAt = sentAt } = operation;
  return {
    input: request.input,
    sentAt,
    answeredAt,
    endedAt,
    calls: numbered(ownCalls(calls, request.key, background)),
  };
}
