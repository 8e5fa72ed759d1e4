/**
 * A limiter admits no more than its algorithm allows, and rejects nothing that it has room for. It may decide at any time between a
 * request and its answer, so a history fails only if no such times explain it.
 *
 * With a sliding log of 2 per second, this history is an `over-admission`:
 *
 *       0 ms  request  → admitted
 *     100 ms  request  → admitted
 *     200 ms  request  → admitted
 */
import { isRejected } from '#checkers/traffic/admission';
import { formatCount } from '#harness/core/measure/format';
import type { History, Nanos, NodeId } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import { maxOf } from '#harness/core/util/sorted';
import type { Given } from '../parts/definition.ts';
import { explainedByStall, noiseOf, timerNoiseOf } from '../parts/time/busy-host.ts';
import type { Promises } from './options.ts';
import { admittedTooLittle, type Outage } from './rules/at-least.ts';
import { admittedTooMuch } from './rules/at-most.ts';
import { boundsOf } from './rules/bounds.ts';
import { type Counter, countersOf, isAdmitted } from './rules/counters.ts';
import { namesRightWait } from './rules/retry-after.ts';
import { windowsOf } from './rules/windows.ts';

export const model = (given: Given<Promises>): readonly Checker[] => [
  keepsLimit(given),
  namesRightWait(given.promises),
];

const name = 'limit';

const keepsLimit = (given: Given<Promises>): Checker => ({
  name,
  check(history) {
    const { promises } = given;
    const { clientNodes } = given.service;
    const restarts = history.events
      .filter(({ kind, node }) => kind === 'started' && !(promises.survivesRestart && clientNodes.includes(node)))
      .map(({ at }) => at);
    const outages = outagesOf(history, promises, clientNodes);
    const firstFault = history.faults[0]?.from ?? Number.POSITIVE_INFINITY;
    const anomaliesOf = (counter: Counter, noise: Nanos): Anomaly[] => {
      const lenient = withLateRefill(promises, noise);
      // A fault may move a window.
      const windows = windowsOf(counter.requests, lenient).filter(({ from, to }) => Math.max(from, to) < firstFault);
      return [
        ...between(restarts, counter).flatMap((part) => admittedTooMuch(part, lenient, windows)),
        ...admittedTooLittle(counter, lenient, windows, outages),
      ];
    };

    /** If an excess does not depend on where the windows start, only a refill that is late right then can explain it. */
    const excessesOf = (counter: Counter): Anomaly[] =>
      between(restarts, counter).flatMap((part) => {
        const [excess] = admittedTooMuch(part, promises, []);
        if (excess === undefined) return [];
        const cited = new Set(excess.operations);
        const requests = part.requests.filter(({ index }) => cited.has(index));
        const noise = maxOf(requests.map((request) => timerNoiseOf(history, request)));
        return admittedTooMuch({ ...part, requests }, withLateRefill(promises, noise), []);
      });

    const suspects = countersOf(history, given).filter((counter) => anomaliesOf(counter, 0).length > 0);
    // A timer that refills the limit is late on a busy host.
    const proven = suspects.flatMap((counter) => {
      const noise = noiseDuring(history, counter);
      const ofDecisions = anomaliesOf(withoutRemaining(counter), noise);
      if (ofDecisions.length > 0) return ofDecisions;
      return [...excessesOf(withoutRemaining(counter)), ...anomaliesOf(counter, noise)];
    });
    const anomalies = proven.map((anomaly) => withHint(anomaly, history));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    if (suspects[0] !== undefined) {
      const doubt = 'A refill that is late on a busy host could explain that: test with a longer `per`, or give `tick`';
      return explainedByStall(name, `${anomaliesOf(suspects[0], 0)[0]?.because} ${doubt}`);
    }
    const text = decisionsIn(history);
    return history.operations.some(isRejected)
      ? valid(name, text)
      : abstained(name, `the limit was never reached: ${text}`);
  },
});

const withLateRefill = (promises: Promises, delay: Nanos): Promises => ({
  ...promises,
  tick: (promises.tick ?? 0) + delay,
});

/** A short sequence may lack a rejection by chance. */
const manyRequests = 100;

function withHint(anomaly: Anomaly, { operations }: History): Anomaly {
  if (operations.length < manyRequests || operations.some(isRejected)) return anomaly;
  const hint = 'If a rejection is an answer such as `{ allowed: false }`, make `request` return false for it.';
  return { ...anomaly, because: `${anomaly.because} No request was rejected at all. ${hint}` };
}

export const decisionsIn = ({ operations }: History): string =>
  `${formatCount(operations.filter(isAdmitted).length)} requests were admitted and ${formatCount(operations.filter(isRejected).length)} rejected`;

/** A wrong answer of `remaining` must not hide a wrong decision. Its call stays, because it may start a window. */
const withoutRemaining = (counter: Counter): Counter => ({
  ...counter,
  requests: counter.requests.map(({ remaining: _, ...request }) => request),
});

const noiseDuring = (history: History, { requests }: Counter): Nanos =>
  maxOf(requests.map(({ from, to }) => noiseOf(history, { from, to: Number.isFinite(to) ? to : from })));

/** A restart may reset a counter, so each life is checked alone. A request that overlaps a restart belongs to none. */
const between = (restarts: readonly Nanos[], counter: Counter): Counter[] =>
  [Number.NEGATIVE_INFINITY, ...restarts].map((start, position) => {
    const end = restarts[position] ?? Number.POSITIVE_INFINITY;
    return { ...counter, requests: counter.requests.filter(({ from, to }) => from >= start && to < end) };
  });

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
