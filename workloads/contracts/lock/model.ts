/**
 * A lock has one holder at a time, from its grant until its release or the end of its lease. Tokens grow with each grant, and the
 * resource refuses one that is older than one it has seen. Waiting ends as promised.
 *
 * With a lease of 1 s, this history is a `double-grant`:
 *
 *       0 ms  acquire k for a  → granted
 *     900 ms  acquire k for b  → granted
 */

import { precedes } from '../../../harness/core/history/precedes.ts';
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import type { Given } from '../parts/definition.ts';
import { endOf } from '../parts/history.ts';
import { limit, noiseOf } from '../parts/limits.ts';
import { cannotFollow, type Hold, holderOf, holdsOf, isGrant, isRefusal, requestsByLock, rivalsIn } from './holds.ts';
import { leaseOf, type Promises } from './options.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] =>
  [oneHolder, expiry, fairness, deadlocks].map((rule) => rule(promises));

const name = 'one-holder';
const maxReported = 5;

const oneHolder = (promises: Promises): Checker => ({
  name,
  check(history) {
    const holds = holdsOf(history, leaseOf(promises)).map((hold) =>
      promises.breaksDeadlockWithin === undefined ? hold : revocable(hold),
    );
    const kinds = [doubleGrants(holds, history), promises.tokens ? regressions(holds) : [], staleWrites(history)];
    const anomalies = kinds.flatMap((found) => found.slice(0, maxReported));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    if (!holds.some(({ from, until }) => from < until)) return abstained(name, 'no grant arrived within its lease');
    return valid(name, `${formatCount(holds.length)} grants were checked`);
  },
});

/** A design may break a deadlock by taking a lock from a holder who waits for another. */
const revocable = (hold: Hold): Hold => ({
  ...hold,
  until: Math.min(hold.until, hold.nextRequest?.calledAt ?? hold.until),
});

const doubleGrants = (holds: readonly Hold[], history: History): Anomaly[] =>
  rivalsIn(holds)
    .filter(([first, next]) => (first.from - next.from || first.grant.index - next.grant.index) < 0)
    .filter(([first, next]) => cannotFollow(first, next) && cannotFollow(next, first))
    .slice(0, maxReported)
    .map(([first, next]) => ({
      name: 'double-grant',
      because: `Double grant: ${next.grant.node} granted ${next.grant.key} to ${next.owner}, ${formatDuration(next.from - first.from)} after ${first.grant.node} had granted it to ${first.owner}, who still held it.`,
      operations: [first.grant.index, next.grant.index, ...releasesBetween(first, next, history)],
      at: next.from,
    }));

/** These come from other owners, and may be what freed the lock. */
const releasesBetween = (first: Hold, next: Hold, { operations }: History): number[] =>
  operations
    .filter(({ action, key }) => action === 'release' && key === first.grant.key)
    .filter((release) => precedes(first.grant, release) && !precedes(next.grant, release))
    .map(({ index }) => index);

const regressions = (holds: readonly Hold[]): Anomaly[] =>
  rivalsIn(holds)
    .filter(([first, next]) => cannotFollow(first, next) && !cannotFollow(next, first))
    .filter(([first, next]) => Number(next.token) <= Number(first.token))
    .map(([first, next]) => ({
      name: 'token-regression',
      because: `Token regression: ${first.grant.key} was granted with token ${first.token}, and later with token ${next.token}. Tokens must increase.`,
      operations: [first.grant.index, next.grant.index],
      at: next.from,
    }));

function staleWrites({ operations }: History): Anomaly[] {
  const writes = operations
    .filter(({ action, completion }) => action === 'write' && completion.type === 'ok')
    .map((write) => ({ ...write, token: Number(holderOf(write).token) }));
  const byLock = groupBy(writes, ({ key }) => key);
  return writes.flatMap((stale) =>
    (byLock.get(stale.key) ?? [])
      .filter((newer) => newer.token > stale.token && precedes(newer, stale))
      .map((newer) => ({
        name: 'stale-token-write',
        because: `Stale token write: a write under ${stale.key} was accepted with token ${stale.token}, after one with token ${newer.token}.`,
        operations: [newer.index, stale.index],
        at: stale.calledAt,
      })),
  );
}

const expiry = ({ freedWithin }: Promises): Checker =>
  limit({
    promise: 'freedWithin',
    atMost: freedWithin,
    unit: 'time',
    anomaly: 'stuck-lock',
    measure(history) {
      const grants = history.operations.filter(isGrant);
      return requestsByLock(history)
        .flatMap(refusalsOf)
        .flatMap(({ refusal, grant, takenBy }) => {
          const { key, node, index, calledAt: to } = refusal;
          const fault = history.faults.findLast(({ from }) => from <= endOf(refusal));
          let from = takenBy;
          if (fault !== undefined) {
            // A new leader may renew and extend each lease, and a clock that is set back extends it by any time.
            const resumed = grants.find((one) => one.node === node && one.calledAt >= (fault.until ?? to));
            if (fault.nemesis === 'clock' || resumed === undefined || to < endOf(resumed) + 2 * (freedWithin ?? 0))
              return [];
            from = Math.max(from, endOf(resumed));
          }
          const seen = `${key} was still taken ${formatDuration(to - from)} after ${from === takenBy ? 'it can last have been granted' : `\`${fault?.nemesis}\``}`;
          return [{ from, to, value: to - from, seen, operations: [grant.index, index] }];
        });
    },
  });

interface Refused {
  readonly refusal: Operation;
  /** The last one before it. */
  readonly grant: Operation;
  /** The latest time at which the lock can have been taken. */
  readonly takenBy: Nanos;
}

/** Requests that overlap may each take a part of a quorum, and one without an answer may be granted at any later time. */
function refusalsOf(requests: readonly Operation[]): Refused[] {
  const refusals: Refused[] = [];
  let grant: Operation | undefined;
  let takenBy = 0;
  for (const [position, request] of requests.entries()) {
    const next = requests[position + 1];
    const isAlone = takenBy <= request.calledAt && (next === undefined || precedes(request, next));
    if (isRefusal(request) && isAlone && grant !== undefined) refusals.push({ refusal: request, grant, takenBy });
    else if (request.completion.type === 'info' && !isRefusal(request)) break;
    else takenBy = Math.max(takenBy, endOf(request));
    if (isGrant(request)) grant = request;
  }
  return refusals;
}

/** Requests that are this far apart arrive in order. */
export const queueSpacing = (promises: Promises): Nanos => Math.min(milliseconds(300), leaseOf(promises) / 6);

/** One request may have been delayed on its way, so it takes two queues out of order to fail. */
const fairness = (promises: Promises): Checker =>
  limit({
    promise: 'fair',
    atMost: promises.fair ? 0 : undefined,
    unit: 'queues',
    anomaly: 'starvation',
    measure(history) {
      const queued = rivalsIn(holdsOf(history, leaseOf(promises))).filter(
        ([{ grant: early }, { grant: late }]) =>
          early.node === late.node &&
          !precedes(early, late) &&
          late.calledAt - early.calledAt > queueSpacing(promises) / 2,
      );
      if (queued.length === 0) return [];
      const all = queued
        .filter(([early, late]) => cannotFollow(late, early))
        .map(([{ grant: early }, { grant: late }]) => ({
          key: early.key,
          from: early.calledAt,
          to: late.calledAt,
          operations: [early.index, late.index],
        }));
      const clear = all.filter((one) => one.to - one.from > noiseOf(history, one));
      const queuesIn = (some: typeof all): number => new Set(some.map(({ key }) => key)).size;
      const value = queuesIn(all);
      const seen = `a later request was granted first in ${value} of the queues`;
      return [{ from: 0, to: 0, ...clear[0], value, seen, noise: value - queuesIn(clear) + 1 }];
    },
  });

const deadlocks = (promises: Promises): Checker =>
  limit({
    promise: 'breaksDeadlockWithin',
    atMost: promises.breaksDeadlockWithin,
    unit: 'time',
    anomaly: 'deadlock',
    measure(history) {
      const waits = holdsOf(history, leaseOf(promises)).flatMap(({ nextRequest: request, ...held }) =>
        request === undefined
          ? []
          : { ...request, held, endedAt: Math.min(held.until, request.returnedAt ?? request.calledAt) },
      );
      return waits.flatMap((one) =>
        waits
          .filter((other) => one.key === other.held.grant.key && other.key === one.held.grant.key)
          .map((other) => {
            const from: Nanos = Math.max(one.calledAt, other.calledAt, one.held.from, other.held.from);
            const to = Math.max(from, Math.min(one.endedAt, other.endedAt));
            const seen = `${one.held.owner} and ${other.held.owner} waited for each other's lock for ${formatDuration(to - from)}`;
            return { from, to, value: to - from, seen, operations: [one.index, other.index] };
          }),
      );
    },
  });
