import { formatDuration } from '../../harness/core/measure/format.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, measured, unknown, valid } from '../../harness/core/model/verdict.ts';
import { numberIn } from './fields.ts';
import { pausesOf, type Reign, reignsOf, timeOutside } from './leadership.ts';

export interface SplitBrainOptions {
  /** How long a deposed leader may go on leading beside its successor, in milliseconds. Default: `tolerance` election timeouts. */
  readonly stepDownWithinMs?: number;
  /**
   * The system's election timeout, in milliseconds. Default: `electionTimeoutMs` in the target's facts. If neither is
   * set, leaders of different terms may overlap for any length of time.
   */
  readonly electionTimeoutMs?: number;
  /**
   * How long leaders of different terms may overlap, in election timeouts. Default: 1.5 (one for the old leader to step
   * down, and a half for the sampling interval).
   */
  readonly tolerance?: number;
  /**
   * The number of times a node must be seen as leader of a term before it counts. Use 2 if the system's status endpoint
   * does not read role and term atomically. Default: 1.
   */
  readonly signs?: number;
}

const name = 'split-brain';

/**
 * Checks that there is one leader at a time, using probes and the nodes' `leader` notes. Reports:
 *
 * - `split-brain`: two nodes were leader in the same term.
 * - `two-primaries`: leaders of different terms overlapped for too long.
 *
 * An isolated leader need not know that it was deposed, so without a limit an overlap is only measured. If `leads` gives no
 * terms, only the overlap can be checked. Time during which either leader was paused is not counted.
 */
export const splitBrain = (options: SplitBrainOptions = {}): Checker => ({
  name,
  check: (history) => check(history, options),
});

function check(history: History, options: SplitBrainOptions): Verdict {
  const reigns = reignsOf(history).filter(({ signs }) => signs >= (options.signs ?? 1));
  if (reigns.length === 0) return unknown(name, 'no leader was observed: check `inspect` and `leads`');
  const limit = overlapLimit(history, options);
  const anomalies = [...sameTerm(history, reigns)];
  let longest: Nanos = 0;
  for (const [first, second] of pairs(reigns)) {
    if (first.node === second.node || (first.term !== undefined && first.term === second.term)) continue;
    const overlap = overlapOf(history, first, second);
    longest = Math.max(longest, overlap);
    if (limit !== undefined && overlap > limit) anomalies.push(twoPrimaries(history, first, second, overlap, limit));
  }
  const terms = new Set(reigns.flatMap(({ term }) => term ?? [])).size;
  const details = { reigns: reigns.length, terms, longestOverlapMs: longest / 1e6 };
  const leaders = `${reigns.length} ${reigns.length === 1 ? 'leader' : 'leaders'}`;
  const text = terms === 0 ? leaders : `${leaders} in ${terms} ${terms === 1 ? 'term' : 'terms'}`;
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`, details);
  const overlap = formatDuration(longest);
  if (limit !== undefined || longest === 0) {
    return valid(name, `${text}${terms === 0 ? '' : ', one per term'}; longest overlap ${overlap}`, details);
  }
  if (terms > 0) {
    return measured(valid(name, `A deposed leader went on leading for ${overlap} (no limit is set).`, details));
  }
  const advice = 'return `{ term }` from `leads`, or set `stepDownWithinMs`';
  return abstained(name, `two nodes led at once for ${overlap}, but one may have been deposed: ${advice}`);
}

function overlapLimit({ header }: History, options: SplitBrainOptions): Nanos | undefined {
  const {
    stepDownWithinMs,
    electionTimeoutMs = numberIn(header.facts, 'electionTimeoutMs'),
    tolerance = 1.5,
  } = options;
  if (stepDownWithinMs !== undefined) return milliseconds(stepDownWithinMs);
  return electionTimeoutMs === undefined ? undefined : milliseconds(electionTimeoutMs * tolerance);
}

function* pairs(reigns: readonly Reign[]): Iterable<readonly [Reign, Reign]> {
  for (let i = 0; i < reigns.length; i++) {
    for (let j = i + 1; j < reigns.length; j++) yield [reigns[i] as Reign, reigns[j] as Reign];
  }
}

function* sameTerm(history: History, reigns: readonly Reign[]): Iterable<Anomaly> {
  const byTerm = new Map<number | undefined, Reign[]>();
  for (const reign of reigns) byTerm.set(reign.term, [...(byTerm.get(reign.term) ?? []), reign]);
  for (const [term, rivals] of byTerm) {
    if (term === undefined || rivals.length < 2) continue;
    const leaders = rivals.map(({ node, from }) => `${node} (from ${formatDuration(from)})`).join(' and ');
    yield {
      name: 'split-brain',
      because: `Split brain: ${leaders} were ${rivals.length === 2 ? 'both' : 'all'} leader in term ${term}.`,
      operations: rivals.flatMap((reign) => acknowledgedBy(history, reign)),
      at: Math.max(...rivals.map(({ from }) => from)),
    };
  }
}

/** How long both nodes were leader while neither was paused. */
function overlapOf(history: History, first: Reign, second: Reign): Nanos {
  const from = Math.max(first.from, second.from);
  const until = Math.min(first.until, second.until);
  if (until <= from) return 0;
  return timeOutside(from, until, [...pausesOf(history, first.node), ...pausesOf(history, second.node)]);
}

const leaderOf = ({ node, term }: Reign): string => (term === undefined ? node : `${node} (term ${term})`);

const twoPrimaries = (history: History, first: Reign, second: Reign, overlap: Nanos, limit: Nanos): Anomaly => ({
  name: 'two-primaries',
  because: `Two primaries: ${leaderOf(first)} and ${leaderOf(second)} were both leader for ${formatDuration(overlap)} (limit: ${formatDuration(limit)}).`,
  operations: [...acknowledgedBy(history, first, second.from), ...acknowledgedBy(history, second)],
  at: Math.max(first.from, second.from),
});

/** The first three operations that the node acknowledged as leader. They show the effect on the data. */
function acknowledgedBy(history: History, { node, from, until }: Reign, since: Nanos = from): readonly number[] {
  const found: number[] = [];
  for (const { index, node: server, calledAt, completion } of history.operations) {
    if (server !== node || completion.type !== 'ok' || calledAt < since || calledAt > until) continue;
    found.push(index);
    if (found.length === 3) break;
  }
  return found;
}
