/**
 * Checks a rate limiter, key by key. In any interval `t` it may admit at most `rate × t + burst` requests, and it must not
 * reject a client that stays below that. A rejection is a `fail` with the error `limited`, or HTTP 429.
 *
 * Operations take time, so both bounds are conservative: over-admission counts only requests that were certainly inside the
 * interval, and a rejection is justified by all that may have been. A limiter may grant its burst again after a restart.
 *
 * Anomalies: `over-admission`, `false-limiting`.
 */

import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { isDisturbed, loadOperations } from '../../harness/core/measure/phases.ts';
import { isAsPlanned } from '../../harness/core/model/as-planned.ts';
import type { History, Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { byKey } from '../consistency/weak-consistency.ts';

export interface AdmissionOptions {
  /** Requests per second. */
  readonly rate: number;
  /** Requests that may be admitted at once. */
  readonly burst: number;
  /** Tolerance in requests, in both directions, for limiters that share one limit. Default: 0. */
  readonly slack?: number;
  /** Slower requests are ignored, because their time of admission is too uncertain, in ms. Default: 100. */
  readonly uncertainMs?: number;
  /** Returns the nodes whose restart resets the limiter's state. Default: none. */
  readonly keepers?: (history: History) => readonly NodeId[];
}

const name = 'admission';
const defaultUncertainMs = 100;
export const limitedError = 'limited';

/** @example admission({ rate: 100, burst: 20 }) */
export const admission = (options: AdmissionOptions): Checker => ({
  name,
  check(history) {
    const load = loadOperations(history);
    const groups = [...byKey(load)];
    const rejected = load.filter(isRejected).length;
    const anomalies = groups.flatMap((requests) => [
      ...overAdmissions(requests, history, options),
      ...falseRejections(requests, history, options),
    ]);
    const text = `${formatCount(load.length)} requests for ${formatCount(groups.length)} keys, ${formatCount(rejected)} rejected`;
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
    const { uncertainMs = defaultUncertainMs } = options;
    const admitted = load.filter(({ completion }) => completion.type === 'ok');
    const isSlow = ({ calledAt, returnedAt = history.endedAt }: Operation) => returnedAt - calledAt > uncertainMs * 1e6;
    if (admitted.length > 0 && admitted.every(isSlow)) {
      return unknown(name, `every admitted request took longer than ${uncertainMs} ms: raise \`uncertainMs\``);
    }
    if (rejected > 0) return valid(name, text);
    const reason = `the limit was never reached (${text} with HTTP 429 or \`limited\`)`;
    // Under custom faults, too few requests may get through to reach the limit.
    return isAsPlanned(history.header.changed) ? unknown(name, reason) : abstained(name, reason);
  },
});

export const isRejected = ({ completion }: Operation): boolean =>
  completion.type === 'fail' && (completion.error === limitedError || completion.error.startsWith('HTTP 429'));

/** Finds the first interval without a restart in which too many requests were admitted. */
function overAdmissions(requests: readonly Operation[], history: History, options: AdmissionOptions): Anomaly[] {
  const { rate, burst, slack = 0, uncertainMs = defaultUncertainMs, keepers } = options;
  const stateful = keepers?.(history) ?? [];
  const restarts = history.events.filter(({ kind, node }) => kind === 'started' && stateful.includes(node));
  const epochOf = (at: Nanos): number => restarts.filter((restart) => restart.at <= at).length;
  const admitted = requests
    .filter(({ completion, returnedAt }) => completion.type === 'ok' && returnedAt !== undefined)
    .map(({ index, calledAt, returnedAt = calledAt }) => ({ index, from: calledAt, to: returnedAt }))
    .filter(({ from, to }) => to - from <= uncertainMs * 1e6 && epochOf(from) === epochOf(to))
    .toSorted((a, b) => a.from - b.from);
  // One pass: `first` starts the interval that exceeds the limit the most among those that end at `last`.
  let first = admitted[0];
  let firstPosition = 0;
  let until = 0;
  const unusedTokens = (from: Nanos, position: number): number => (rate * from) / 1e9 - position;
  for (const [position, last] of admitted.entries()) {
    if (first === undefined || epochOf(first.from) !== epochOf(last.from)) until = 0;
    if (until === 0 || unusedTokens(last.from, position) > unusedTokens(first?.from ?? 0, firstPosition)) {
      first = last;
      firstPosition = position;
    }
    until = Math.max(until, last.to);
    const from = first?.from ?? 0;
    const count = position - firstPosition + 1;
    const limit = (rate * (until - from)) / 1e9 + burst + slack;
    if (count <= limit + 1e-6) continue;
    const because = `Over-admission: ${count} requests${forKey(requests)} were admitted in ${formatDuration(until - from)} (limit: ${Math.floor(limit)}).`;
    const operations = admitted.slice(firstPosition, position + 1).map(({ index }) => index);
    return [{ name: 'over-admission', because, operations, at: until }];
  }
  return [];
}

function falseRejections(requests: readonly Operation[], history: History, options: AdmissionOptions): Anomaly[] {
  const { rate, burst, slack = 0 } = options;
  const window = (burst / rate) * 1e9;
  const others = requests.filter((request) => !isRejected(request));
  return requests.filter(isRejected).flatMap(({ index, calledAt, returnedAt = history.endedAt }): Anomaly[] => {
    const from = calledAt - window;
    const before = others.filter(
      (other) => other.calledAt <= returnedAt && (other.returnedAt ?? history.endedAt) >= from,
    );
    if (before.length >= burst - 1 - slack) return [];
    // Tokens lost in a fault take one window to refill. Clock faults must not cause rejections.
    if (isDisturbed(history, { from, to: returnedAt }, { after: window, besides: ['clock', 'drift'] })) return [];
    const because = `False limiting: a request${forKey(requests)} was rejected at ${formatDuration(calledAt)}, after only ${before.length} requests in ${formatDuration(window)} (allowed: ${burst}).`;
    return [{ name: 'false-limiting', because, operations: [index], at: calledAt }];
  });
}

const forKey = ([first]: readonly Operation[]): string => (first?.key === undefined ? '' : ` for ${first.key}`);
