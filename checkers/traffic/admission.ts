/**
 * Admission by a rate limit, key by key: in any time `t` at most `rate × t + burst` are let in, and who asks for less is never
 * refused. A refusal has the error `limited`.
 *
 * Both are plain breaches, for operations have a begin and an end: only what was surely in one stretch of time is counted against the
 * limit, and all that may have been is counted for a refusal. What a limiter forgets in a restart it may grant again.
 */

import { isDisturbed } from '../../harness/core/measure/series.ts';
import { isAsPlanned } from '../../harness/core/model/as-planned.ts';
import type { History, Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { byKey } from '../consistency/weak-consistency.ts';

export interface AdmissionOptions {
  /** A second. */
  readonly rate: number;
  readonly burst: number;
  /** So many more or fewer may be admitted, where several limiters hold shares of one limit. */
  readonly slack?: number;
  /** Answers that took longer say too little about when they were admitted (100). */
  readonly uncertainMs?: number;
  /** The nodes whose restart forgets what was admitted. */
  readonly keepers?: (history: History) => readonly NodeId[];
}

const name = 'admission';
export const limitedError = 'limited';

export const admission = (options: AdmissionOptions): Checker => ({
  name,
  check(history) {
    const load = history.operations.filter(({ phase }) => phase !== 'final');
    const groups = [...byKey(load)];
    const refused = load.filter(isRefused).length;
    const anomalies = groups.flatMap((its) => [
      ...overAdmissions(its, history, options),
      ...falseRefusals(its, history, options),
    ]);
    const text = `${load.length} requests of ${groups.length} keys, ${refused} refused`;
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
    const never = `not judged: ${text}, so the limit was never reached`;
    // Under faults of one's own choice too little may come through to reach it.
    if (refused === 0) return isAsPlanned(history.header.changed) ? unknown(name, never) : abstained(name, never);
    return valid(name, text);
  },
});

const isRefused = ({ completion }: Operation): boolean =>
  completion.type === 'fail' && completion.error === limitedError;

/** The first stretch of time of each keeper's life in which more were admitted than may be. */
function overAdmissions(its: readonly Operation[], history: History, options: AdmissionOptions): readonly Anomaly[] {
  const { rate, burst, slack = 0, uncertainMs = 100, keepers } = options;
  const kept = keepers?.(history) ?? [];
  const restarts = history.events.filter(({ kind, node }) => kind === 'started' && kept.includes(node));
  const lifeOf = (at: Nanos): number => restarts.filter((restart) => restart.at <= at).length;
  const admitted = its
    .filter(({ completion, returnedAt }) => completion.type === 'ok' && returnedAt !== undefined)
    .map(({ index, calledAt, returnedAt = calledAt }) => ({ index, from: calledAt, to: returnedAt }))
    .filter(({ from, to }) => to - from <= uncertainMs * 1e6 && lifeOf(from) === lifeOf(to))
    .toSorted((a, b) => a.from - b.from);
  // For each operation as the last: the first of the stretch that is worst for it. Only the best first so far is kept.
  let first = admitted[0];
  let firstPlace = 0;
  let until = 0;
  const worth = (from: Nanos, place: number): number => (rate * from) / 1e9 - place;
  for (const [place, last] of admitted.entries()) {
    if (first === undefined || lifeOf(first.from) !== lifeOf(last.from)) until = 0;
    if (until === 0 || worth(last.from, place) > worth(first?.from ?? 0, firstPlace)) {
      first = last;
      firstPlace = place;
    }
    until = Math.max(until, last.to);
    const from = first?.from ?? 0;
    const count = place - firstPlace + 1;
    const most = (rate * (until - from)) / 1e9 + burst + slack;
    if (count <= most + 1e-6) continue;
    const because = `${count} requests of ${keyOf(its)} were admitted in ${Math.round((until - from) / 1e6)} ms; at most ${Math.floor(most)} may be.`;
    const together = admitted.slice(firstPlace, place + 1).map(({ index }) => index);
    return [{ name: 'over-admission', because, operations: together, at: until }];
  }
  return [];
}

function falseRefusals(its: readonly Operation[], history: History, options: AdmissionOptions): readonly Anomaly[] {
  const { rate, burst, slack = 0 } = options;
  const window = (burst / rate) * 1e9;
  const others = its.filter((one) => !isRefused(one));
  return its.filter(isRefused).flatMap((refusal): Anomaly[] => {
    const { index, calledAt, returnedAt = history.endedAt } = refusal;
    const from = calledAt - window;
    const before = others.filter((one) => one.calledAt <= returnedAt && (one.returnedAt ?? history.endedAt) >= from);
    if (before.length >= burst - 1 - slack) return [];
    // Shares that got lost on the way come back only with time; a wrong clock is no excuse.
    if (isDisturbed(history, { from, to: returnedAt }, { after: window, besides: ['clock', 'drift'] })) return [];
    const because = `A request of ${keyOf(its)} was refused at ${Math.round(calledAt / 1e6)} ms after ${before.length} in ${Math.round(window / 1e6)} ms; ${burst} are allowed.`;
    return [{ name: 'false-limiting', because, operations: [index], at: calledAt }];
  });
}

const keyOf = ([first]: readonly Operation[]): string => first?.key ?? 'The limit';
