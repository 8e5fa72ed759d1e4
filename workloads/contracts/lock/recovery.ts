/** After the faults, each lock that must be free is granted again, and so is a new one, which its holder can use. */

import { precedes } from '#harness/core/history/precedes';
import { episodesOf } from '#harness/core/measure/episodes';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, Operation } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { maxOf, runningMax } from '#harness/core/util/sorted';
import type { Given } from '../parts/definition.ts';
import { endOf, errorOf, injected, isOk } from '../parts/history.ts';
import { never } from '../parts/intervals.ts';
import { noiseOf, transitMargin } from '../parts/limits.ts';
import { recoveryTime } from '../parts/restarts.ts';
import { mayBeCanceled } from '../parts/sequences/cancellation.ts';
import { leaseOf, type Promises } from './options.ts';
import {
  byLock,
  earliestExpiry,
  type Hold,
  holderOf,
  holdsOf,
  isGrant,
  isRefusal,
  requestsByLock,
} from './rules/holds.ts';
import type { Use } from './scenarios/scenario.ts';

/** Above the number of any lock in a script. */
const firstNewLock = 9000;
/** A waiter may poll, so a lock counts as idle only after this time, plus this many times the slowest handover. */
const idle = { time: seconds(2), handovers: 5 };
const pauseBetweenLocks = milliseconds(500);

export async function recover(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { promises, service } = given;
  const { soFar, now, sleep, send, mustServe } = controls;
  const history = soFar();
  const holds = holdsOf(history, leaseOf(promises));
  if (holds.length === 0) return;
  const releaseWorks = byLock(holds).some((ofLock) => wasGrantedWithinLease(ofLock, leaseOf(promises)));
  const released = new Set(
    holds.filter(({ release }) => release !== undefined && isOk(release)).map(({ grant }) => grant),
  );

  /** Undefined if the lock may stay taken. */
  function freeAt(requests: readonly Operation[]): Nanos | undefined {
    // A pause does nothing to a lock that is no longer in use.
    const usedUntil = maxOf(requests.map(endOf));
    const healedAt = history.faults.findLast(({ nemesis, from }) => nemesis !== 'pause' || from <= usedUntil)?.until;
    const isReleased = requests.every((request) => isRefusal(request) || released.has(request));
    if (isReleased && releaseWorks && healedAt === undefined) return 0;
    if (promises.lease === 'none' && healedAt === undefined && wasLeftIdle(history, holds, requests)) return 0;
    // The heal sets the clocks back, which may extend a lease.
    if (promises.freedWithin === undefined || injected(history, 'clock').length > 0) return undefined;
    const takenBy = requests
      .filter((request) => !isRefusal(request))
      .reduce((last, { returnedAt = now() }) => Math.max(last, returnedAt), healedAt ?? 0);
    // A request that timed out or was canceled may still be in the queue, and then gets a lease of its own.
    const abandoned = requests.filter((one) => hasErrorKind(one.completion, 'timeout') || mayBeCanceled(one)).length;
    return takenBy + (abandoned + (healedAt === undefined ? 1 : 2)) * promises.freedWithin;
  }

  let owners = 0;
  const ask = (key: string): Invocation => ({ action: 'acquire', key, input: { owner: `final-${++owners}` } });
  const take = (keyOf: () => string): Promise<Operation> => mustServe(() => ask(keyOf()), isGrant);

  const locks = requestsByLock(history);
  const isSearch = episodesOf(history).length > 0;
  // The search does not wait out a long lease.
  const latest = isSearch ? now() + recoveryTime(service) : never;
  for (const requests of locks) {
    const due = freeAt(requests);
    if (due === undefined || due > latest) continue;
    await sleep(due + transitMargin - now());
    await send(asHolder('release', await take(() => requests[0].key ?? '')));
  }
  const takeNew = (): Promise<Operation> => take(() => `lock-${firstNewLock + (isSearch ? locks.length : 0) + owners}`);
  // A process keeps its state through a pause.
  if (history.faults.some(({ nemesis }) => nemesis !== 'pause')) await useEachOperation(controls, given, takeNew);
  else await send(asHolder('release', await takeNew()));
}

const asHolder = (action: Use, grant: Operation): Invocation => ({
  action,
  key: grant.key ?? '',
  node: grant.node,
  input: holderOf(grant),
});

/**
 * Gives up unless each operation of a holder succeeds once. The model allows a refusal after a fault, so one that never works again would
 * pass. Each attempt takes a new lock, because the lease of the last one may be over.
 */
async function useEachOperation(
  { send, sleep, now, giveUp }: RecoveryControls,
  { has, service }: Given<Promises>,
  takeNew: () => Promise<Operation>,
): Promise<void> {
  const unseen = new Set((['write', 'renew', 'isHeld', 'release'] as const).filter(has));
  let deadline: Nanos | undefined;
  for (;;) {
    const grant = await takeNew();
    deadline ??= now() + recoveryTime(service);
    const problems: string[] = [];
    for (const action of new Set([...unseen, 'release'] as const)) {
      const { completion } = await send(asHolder(action, grant));
      if (completion.type === 'ok' && completion.output !== false) unseen.delete(action);
      const answer = completion.type === 'ok' ? 'it returned false' : errorOf(completion);
      if (unseen.has(action)) problems.push(`the holder's \`${action}\` never succeeded after the faults (${answer})`);
    }
    if (problems.length === 0) return;
    if (now() >= deadline) giveUp(problems.join(', and '));
    await sleep(pauseBetweenLocks);
  }
}

function wasGrantedWithinLease(ofLock: readonly Hold[], lease: Nanos): boolean {
  const grants = ofLock.map(({ grant }) => grant).sort((a, b) => endOf(a) - endOf(b));
  const lastExpiry = runningMax(grants, (grant) => earliestExpiry(grant, lease));
  return grants.some((next) => endOf(next) < lastExpiry((first) => precedes(first, next)));
}

/**
 * Whether the lock had long been released when its first waiter timed out. A waiter who has left may hold a lock without a lease for
 * good, but that cannot explain why none got it while they all still waited.
 */
function wasLeftIdle(history: History, holds: readonly Hold[], requests: readonly Operation[]): boolean {
  const unanswered = requests.filter((request) => !isGrant(request) && !isRefusal(request));
  const [first] = unanswered.toSorted((a, b) => endOf(a) - endOf(b));
  if (first === undefined || !hasErrorKind(first.completion, 'timeout')) return false;
  const releases = holds
    .filter(({ grant }) => grant.key === first.key)
    .map(({ release }) => (release !== undefined && isOk(release) ? endOf(release) : Number.POSITIVE_INFINITY));
  const [from, to] = [maxOf([first.calledAt, ...releases]), endOf(first)];
  const handovers = handoversIn(holds);
  return (
    handovers.length > 0 && to - from > idle.time + idle.handovers * maxOf(handovers) + noiseOf(history, { from, to })
  );
}

/** The times from a release to the grant for an owner who was waiting. */
const handoversIn = (holds: readonly Hold[]): Nanos[] =>
  groupsOf(
    holds.toSorted((a, b) => a.from - b.from),
    ({ grant }) => grant.key ?? '',
  ).flatMap((ofLock) =>
    ofLock.flatMap(({ until }, position) => {
      const next = ofLock[position + 1];
      return next !== undefined && next.grant.calledAt < until && until <= next.from ? [next.from - until] : [];
    }),
  );
