/** Finds out by experiment whether a restore method makes a recorded write do what it did. */

import { isWrite } from '#harness/core/calls/effects';
import { transactionsOf } from '#harness/core/calls/transactions';
import { stepNameOf } from '#harness/core/model/flow-step';
import type { Call, Nanos, Operation } from '#harness/core/model/types';
import { statusOf } from '#harness/service/actions/answers';
import { isInsert, linkOf, signatureOf, statementOf, tableOf } from '../../calls/traffic.ts';
import { factsOfRows } from '../../check/facts.ts';
import { unevenIn, valuesIn, varyingIn } from '../../check/rules.ts';
import { sampleQuiet } from '../../execute/steps.ts';
import { hasTail, type Sample, sampleStep } from '../../learn/flows.ts';
import { shortPause } from '../../learn/warm-up.ts';
import { staleRead, whyUnfaithful } from '../../rewind/proof.ts';
import { suiteKey } from '../capture.ts';
import type { Recorded } from '../model.ts';
import { type RecordedRunner, recordedInstance } from '../runner.ts';
import { type RestoreMethod, restore } from './methods.ts';
import { sessionsAt } from './sessions.ts';

export interface Trial {
  /** The request, marked after pending jobs have run, and without the writes that the restore method omits. */
  readonly request: Recorded;
  /** The second one had other IDs, which shows what depends on them. */
  readonly samples: readonly [Sample, Sample];
}

/** A larger number that rises by another amount each time is a time. */
const maxCounter = 1000;

/**
 * Replays the write twice, each time after a restore. Resolves to the samples, or to why the method does not work.
 *
 * @throws NotRewound
 */
export async function tryMethod(
  flows: RecordedRunner,
  recorded: Recorded,
  method: RestoreMethod,
  pause: Nanos,
): Promise<Trial | string> {
  const { step } = recorded;
  let request = await withoutPendingJobs(flows, recorded, pause);
  await restore(flows, request, method);
  const before = await flows.view(recordedInstance, step);
  const samples: Sample[] = [];
  for (const counters of ['marked', 'ahead'] as const) {
    // The reads may have written.
    await restore(flows, request, method, counters);
    const wait = samples.every(hasTail) ? pause : shortPause;
    const sample = await sampleStep(flows, recordedInstance, step, before, wait);
    if (method.omitsJobs && samples.length === 0) request = withOwnWrites(request, sample.calls);
    const reason = whyUnlike(request, sample.operation, sample.calls);
    if (reason !== undefined) return reason;
    const blind = method.sessions === 'renamed' ? deniedReadIn(flows, sample) : undefined;
    if (blind !== undefined) return `\`${stepNameOf(blind)}\` gets HTTP 401`;
    samples.push(sample);
  }
  const [first, second] = samples as [Sample, Sample];
  if (!method.restarts) {
    const drift = driftIn(request, first, second);
    if (drift !== undefined) return `it changes \`${drift}\` by another amount each time`;
    await restore(flows, request, method);
    const stale = await staleRead(flows, recordedInstance, second);
    if (stale !== undefined) return `\`${stepNameOf(stale)}\` still shows its effect`;
  }
  return { request, samples: [first, second] };
}

/**
 * Without the writes to tables that the replay has not even looked at. If it has, or if the write shares a transaction with one that
 * was replayed, the application has skipped that write itself.
 */
export function withOwnWrites(request: Recorded, replayed: readonly Call[]): Recorded {
  // To insert a job is not to look at the others.
  const tables = new Set(replayed.filter((call) => !isInsert(call)).map(tableOf));
  const made = new Set(replayed.map(signatureOf));
  const transactions = transactionsOf(request.calls);
  function isOwn(write: Call): boolean {
    const transaction = transactions.get(write.id);
    const together = transaction?.isAtomic ? transaction.calls.filter(isWrite) : [write];
    return together.some((call) => tables.has(tableOf(call)) || made.has(signatureOf(call)));
  }
  const own = new Set(request.calls.filter(isWrite).filter(isOwn).map(signatureOf));
  const writes = request.writes.filter((write) => own.has(write));
  return writes.length > 0 ? { ...request, writes } : request;
}

/**
 * Says how a replay differs from the recording, or returns undefined. An extra insert counts too: if a cached session
 * has forgotten its cart, the request still succeeds, but creates a new cart.
 */
export function whyUnlike(recorded: Recorded, operation: Operation, calls: readonly Call[]): string | undefined {
  const known = new Set(recorded.calls.map(signatureOf));
  const callers = new Set(recorded.calls.map(linkOf));
  const beforeAnswer = calls.filter(({ sentAt }) => sentAt < (operation.returnedAt ?? 0));
  const ownInserts = beforeAnswer.filter((call) => isInsert(call) && isWrite(call) && callers.has(linkOf(call)));
  const extra = ownInserts.find((call) => !known.has(signatureOf(call)) && !recorded.incidental.has(statementOf(call)));
  return whyUnfaithful(operation, calls, recorded.writes) ?? (extra && `it also sends \`${extra.label}\``);
}

/**
 * Lets pending jobs finish, and returns the request with a mark of the resulting state. A suite does not wait for
 * workers, so the recorded state may have jobs that would otherwise run during every try.
 */
async function withoutPendingJobs(flows: RecordedRunner, request: Recorded, pause: Nanos): Promise<Recorded> {
  const { executor, observer } = flows;
  const hasWorker = pause > sampleQuiet || [...executor.background.values()].some(({ kind }) => kind === 'poll');
  if (!hasWorker) return request;
  await observer.rewind(request.mark, { counters: 'marked' });
  await executor.untilQuiet(executor.now(), suiteKey, pause);
  return { ...request, mark: await observer.mark() };
}

/**
 * Returns the step of a read that gets HTTP 401 with a renamed token, as happens if tokens are signed. A write that
 * needs no token would still replay, but its reads would show nothing.
 */
function deniedReadIn(flows: RecordedRunner, { operation, snapshots }: Sample): string | undefined {
  const tokens = sessionsAt(flows, flows.requestOf(operation.action));
  const [before] = snapshots[0]?.views[0] ?? [];
  const denied = [...(before?.values() ?? [])].filter((read) => statusOf(read.operation.completion) === 401);
  const reads = denied.map((read) => flows.requestOf(read.operation.action));
  return reads.find(({ exchange, needs }) => exchange.status !== 401 && needs.some((one) => tokens.includes(one)))
    ?.step;
}

/**
 * Returns a column that changes by another amount in each replay, which suggests a counter in the application's memory.
 */
function driftIn({ changes }: Recorded, first: Sample, second: Sample): string | undefined {
  const uneven = unevenIn(varyingIn([first, second]));
  return factsOfRows(changes, first)
    .filter(({ aspect, value }) => aspect === 'sum' && Math.abs(Number(value)) < maxCounter)
    .filter((fact) => valuesIn([first], fact)[0] !== fact.value)
    .map(({ subject, path }) => subject + path)
    .find((column) => uneven.includes(column));
}
