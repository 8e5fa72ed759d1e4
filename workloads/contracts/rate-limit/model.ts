/**
 * A limiter admits no more than its algorithm allows in any interval, and rejects nothing below that. A request is decided at some
 * time between its call and its return, so `over-admission` counts only those that were certainly inside an interval, and
 * `false-limiting` all that may have been.
 *
 * With a sliding log of 1 request per second, this history is an `over-admission`:
 *
 *       0 ms  request  → admitted
 *     500 ms  request  → admitted
 */
import { isRejected } from '../../../checkers/traffic/admission.ts';
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import type { Interval } from '../../../harness/core/measure/phases.ts';
import type { History, Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import type { Given } from '../parts/definition.ts';
import { noiseOf } from '../parts/limits.ts';
import { boundsOf } from './bounds.ts';
import type { Promises } from './options.ts';

export const model = ({ promises, service }: Given<Promises>): readonly Checker[] => [
  keepsLimit(promises, service.clientNodes),
];

const name = 'limit';

const keepsLimit = (promises: Promises, clientNodes: readonly NodeId[]): Checker => ({
  name,
  check(history) {
    const { operations, events, endedAt } = history;
    const resets = events.filter(
      ({ kind, node }) => kind === 'started' && !(promises.survivesRestart && clientNodes.includes(node)),
    );
    const outages = outagesOf(history, promises, clientNodes);
    const anomaliesWith = (noise: Nanos): Anomaly[] =>
      [...groupBy(operations, (request) => ownerOf(request, promises))].flatMap(([owner, requests]) => {
        const counter = { owner, requests, promises: { ...promises, tick: (promises.tick ?? 0) + noise } };
        return [...overAdmission(counter, resets), ...falseLimiting(counter, outages)];
      });
    const [suspected] = anomaliesWith(0);
    if (suspected !== undefined) {
      // A timer that refills the limit is late on a busy host.
      const proven = anomaliesWith(noiseOf(history, { from: 0, to: endedAt }));
      if (proven[0] !== undefined) return invalid(name, proven, proven[0].because);
      const doubt = 'A refill that is late on a busy host could explain that: test with a longer `per`';
      return unknown(name, `${suspected.because} ${doubt}`);
    }
    const rejected = operations.filter(isRejected).length;
    const text = `${formatCount(operations.filter(isAdmitted).length)} requests were admitted and ${formatCount(rejected)} rejected`;
    return rejected > 0 ? valid(name, text) : abstained(name, `the limit was never reached: ${text}`);
  },
});

export const isAdmitted = ({ completion }: Operation): boolean => completion.type === 'ok';

/** The requests that count towards one limit. */
interface Counter {
  readonly owner: string;
  readonly requests: readonly Operation[];
  readonly promises: Promises;
}

const ownerOf = ({ key, node }: Operation, { scope, shared }: Promises): string =>
  `${scope === 'user' ? ` of ${key}` : ''}${shared === false ? ` at ${node}` : ''}`;

const decidedBy = ({ completion, returnedAt }: Operation): Nanos =>
  completion.type === 'info' || returnedAt === undefined ? Number.POSITIVE_INFINITY : returnedAt;

interface Outage extends Interval {
  readonly node: NodeId;
}

/** A node that has lost its state or its store may reject everything, until it has admitted a request and the limit has refilled. */
const outagesOf = ({ faults, operations, endedAt }: History, promises: Promises, nodes: readonly NodeId[]): Outage[] =>
  faults
    .filter(({ nemesis }) => nemesis !== 'clock')
    .flatMap(({ from, until = endedAt }) =>
      nodes.map((node) => {
        const resumed = operations.find((one) => one.node === node && one.calledAt >= until && isAdmitted(one));
        return { node, from, to: (resumed?.returnedAt ?? endedAt) + boundsOf(promises).recovery };
      }),
    );

/** Finds the interval without a reset that exceeds the limit the most. */
function overAdmission({ owner, requests, promises }: Counter, resets: History['events']): Anomaly[] {
  const { mostWithin } = boundsOf(promises);
  const admitted = requests.filter(isAdmitted).sort((a, b) => decidedBy(a) - decidedBy(b));
  let worst = { excess: 0, from: 0, to: 0 };
  for (const { calledAt: from } of admitted) {
    const end = resets.find(({ at }) => at > from)?.at ?? Number.POSITIVE_INFINITY;
    const later = admitted.filter((request) => request.calledAt >= from && decidedBy(request) < end);
    for (const [position, to] of later.map(decidedBy).entries()) {
      const excess = position + 1 - mostWithin(to - from);
      if (excess > worst.excess) worst = { excess, from, to };
    }
  }
  const { excess, from, to } = worst;
  if (excess === 0) return [];
  const inside = admitted.filter((request) => request.calledAt >= from && decidedBy(request) <= to);
  const because = `Over-admission: ${formatCount(inside.length)} requests${owner} were admitted in ${formatDuration(to - from)} (limit for that time: ${formatCount(mostWithin(to - from))}).`;
  return [{ name: 'over-admission', because, operations: inside.map(({ index }) => index), at: to }];
}

/** Finds the first rejection that no interval before it justifies. */
function falseLimiting({ owner, requests, promises }: Counter, outages: readonly Outage[]): Anomaly[] {
  const { algorithm, ignoresRejected, limit, per } = promises;
  const { capacity, period, leastWithin } = boundsOf(promises);
  const countsRejected = algorithm.startsWith('sliding') && !ignoresRejected;
  const counted = requests
    .filter((one) => countsRejected || !isRejected(one))
    .sort((a, b) => decidedBy(b) - decidedBy(a));
  const before = (request: Operation): Operation[] =>
    counted.filter((other) => other !== request && other.calledAt <= decidedBy(request));
  const decided = requests.filter((one) => isAdmitted(one) || isRejected(one));
  const creations = [0, ...outages.map(({ to }) => to)].map((since) => ({
    since,
    by: decided
      .filter(({ calledAt }) => calledAt >= since)
      .reduce((first, one) => Math.min(first, decidedBy(one)), Number.POSITIVE_INFINITY),
  }));
  const isJustified = (request: Operation): boolean => {
    if (
      outages.some(
        ({ node, from, to }) => node === request.node && from <= decidedBy(request) && request.calledAt <= to,
      )
    )
      return true;
    const leastSince = (time: Nanos): number => leastWithin(Math.max(0, request.calledAt - time));
    const others = before(request);
    const createdBy = Math.max(...creations.filter(({ since }) => since <= request.calledAt).map(({ by }) => by));
    // A new bucket may start empty, but it never holds less than nothing.
    const mayStillBeEmpty = [...others.map(decidedBy), createdBy].every(
      (time, later) => capacity + later >= leastSince(Math.max(time, createdBy)),
    );
    if (algorithm === 'token-bucket' && mayStillBeEmpty) return true;
    return leastWithin(0) <= 0 || others.some((other, position) => position + 1 >= leastSince(decidedBy(other)));
  };
  const wrong = requests.find((request) => isRejected(request) && !isJustified(request));
  if (wrong === undefined) return [];
  const recent = before(wrong).filter((other) => decidedBy(other) >= wrong.calledAt - period);
  const because = `False limiting: a request${owner} was rejected at ${formatDuration(wrong.calledAt)}, although at most ${formatCount(recent.length)} had counted in the last ${formatDuration(period)} (limit: ${formatCount(limit)} per ${formatDuration(per)}, and ${formatCount(capacity)} at once).`;
  return [
    { name: 'false-limiting', because, operations: [wrong, ...recent].map(({ index }) => index), at: wrong.calledAt },
  ];
}
