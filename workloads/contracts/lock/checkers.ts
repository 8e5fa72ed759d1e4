/** Judges a lock by its owners. Unlike in the `lock` workload, each operation of an owner may come from another client. */
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import type { History, Nanos } from '../../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { limit, noiseOf } from '../parts/limits.ts';
import { cannotFollow, type Hold, holderOf, holdsOf, isGrant, isRefusal, rivalsIn } from './holds.ts';
import { leaseOf, type Promises } from './options.ts';

const name = 'one-holder';
const maxReported = 5;

export const oneHolder = (promises: Promises): Checker => ({
  name,
  check(history) {
    const holds = holdsOf(history, leaseOf(promises));
    const kinds = [doubleGrants(holds, history), promises.tokens ? regressions(holds) : [], staleWrites(history)];
    const anomalies = kinds.flatMap((found) => found.slice(0, maxReported));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    if (!holds.some(({ from, until }) => from < until)) return unknown(name, 'no grant arrived within its lease');
    return valid(name, `one holder at a time (grants: ${formatCount(holds.length)})`);
  },
});

const doubleGrants = (holds: readonly Hold[], history: History): Anomaly[] =>
  rivalsIn(holds)
    .filter(([first, next]) => (first.from - next.from || first.grant.index - next.grant.index) < 0)
    .filter(([first, next]) => cannotFollow(first, next) && cannotFollow(next, first))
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
    .filter(({ calledAt }) => first.from <= calledAt && calledAt < next.from)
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
  return writes.flatMap((stale) =>
    writes
      .filter(
        ({ key, token, returnedAt }) => key === stale.key && token > stale.token && Number(returnedAt) < stale.calledAt,
      )
      .map((newer) => ({
        name: 'stale-token-write',
        because: `Stale token write: a write under ${stale.key} was accepted with token ${stale.token}, after one with token ${newer.token}.`,
        operations: [newer.index, stale.index],
        at: stale.calledAt,
      })),
  );
}

/** A request without an answer may have been granted, so a refusal counts only if one grant alone can explain it. */
export const expiry = ({ freedWithin }: Promises): Checker =>
  limit({
    promise: 'freedWithin',
    atMost: freedWithin,
    unit: 'time',
    anomaly: 'stuck-lock',
    measure({ operations, faults }) {
      // A restart may renew each lease, so the time counts from the first grant after it.
      const restartedAt = faults.at(-1)?.from;
      const servesSince = operations.find((one) => isGrant(one) && one.calledAt > Number(restartedAt))?.returnedAt;
      return operations.filter(isRefusal).flatMap(({ key, index, calledAt: to, returnedAt }) => {
        const [grant, rival] = operations
          .filter((one) => one.action === 'acquire' && one.key === key && one.index !== index)
          .filter((one) => one.calledAt <= Number(returnedAt) && !(isRefusal(one) && Number(one.returnedAt) <= to));
        const from = Math.max(Number(grant?.returnedAt), restartedAt === undefined ? 0 : (servesSince ?? to));
        if (grant === undefined || rival !== undefined || !isGrant(grant) || from > to) return [];
        const seen = `${key} was still taken ${formatDuration(to - from)} after ${restartedAt === undefined ? 'its only grant' : 'the restart'}`;
        return [{ from, to, value: to - from, seen, operations: [grant.index, index] }];
      });
    },
  });

/** One request may have been delayed on its way, so it takes two queues out of order to fail. */
export const fairness = (promises: Promises): Checker =>
  limit({
    promise: 'fair',
    atMost: 0,
    unit: 'queues',
    anomaly: 'starvation',
    measure(history) {
      const all = rivalsIn(holdsOf(history, leaseOf(promises)))
        .filter(([early, late]) => early.grant.calledAt < late.grant.calledAt && cannotFollow(late, early))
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

export const deadlocks = (promises: Promises): Checker =>
  limit({
    promise: 'breaksDeadlockWithin',
    atMost: promises.breaksDeadlockWithin,
    unit: 'time',
    anomaly: 'deadlock',
    measure(history) {
      const waits = holdsOf(history, leaseOf(promises)).flatMap((held) =>
        history.operations
          .filter(
            (one) => one.action === 'acquire' && holderOf(one).owner === held.owner && one.index > held.grant.index,
          )
          .map((request) => ({
            ...request,
            held,
            endedAt: Math.min(held.until, request.returnedAt ?? request.calledAt),
          })),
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
