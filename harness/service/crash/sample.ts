/** Records the calls that follow one request without faults. */
import { milliseconds } from '../../core/model/define.ts';
import type { Call, Nanos, Operation } from '../../core/model/types.ts';
import type { Sample } from './points.ts';
import type { Request, Session } from './session.ts';
import { numbered, ownCalls } from './traffic.ts';

export interface Recording {
  readonly request: Request;
  readonly operation: Operation;
  /** When the invariants held again. */
  readonly settledAt: Nanos;
  readonly endedAt: Nanos;
  /** Includes the background traffic, of which more may be known later. */
  readonly calls: readonly Call[];
}

/** Work that no invariant waits for is seen if it starts within this time. */
export const sampleQuiet = milliseconds(1200);

/**
 * Resolves to undefined if an invariant did not hold.
 *
 * @param delay how much longer than usual to wait for calls
 */
export async function record(session: Session, request: Request, delay: Nanos = 0): Promise<Recording | undefined> {
  const since = session.now();
  const operation = await session.ended(session.send(request));
  await session.untilQuiet(since, request.key, milliseconds(200));
  if (!(await session.settle())) return undefined;
  const settledAt = session.now();
  if (operation.completion.type !== 'fail') await session.untilQuiet(since, request.key, sampleQuiet + delay);
  await session.calls.flush();
  return {
    request,
    operation,
    settledAt,
    endedAt: session.now(),
    calls: session.withoutReads(session.answeredSince(since)),
  };
}

export function sampleOf({ background }: Session, { request, operation, endedAt, calls }: Recording): Sample {
  const { calledAt: sentAt, returnedAt: answeredAt = sentAt } = operation;
  return {
    input: request.input,
    sentAt,
    answeredAt,
    endedAt,
    calls: numbered(ownCalls(calls, request.key, background)),
  };
}
