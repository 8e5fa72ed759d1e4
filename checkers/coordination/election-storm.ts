import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { type Reign, reignsOf, takeoversOf } from './leadership.ts';

export interface ElectionStormOptions {
  /** The maximum number of elections within `windowMs`. Default: 10. */
  readonly elections?: number;
  /** The length of the sliding window, in milliseconds. Default: 5,000. */
  readonly windowMs?: number;
  /** How long the cluster may be without a leader, in milliseconds. Default: no limit. */
  readonly leaderlessMs?: number;
}

const name = 'election-storm';

/**
 * Checks that elections are not too frequent and that the cluster is not leaderless for too long. Reports
 * `election-storm`.
 *
 * The evidence is the nodes' `candidate` and `leader` notes, the metric `consensus_leader_elections_total`, and probes.
 * Elections are counted in the busiest window, because an average over a long run would hide a short storm. An election
 * without a winner counts too. A service has neither notes nor the metric, so the changes of leader that `leads` shows are
 * counted instead. They are a lower bound.
 */
export const electionStorm = (options: ElectionStormOptions = {}): Checker => ({
  name,
  check: (history) => check(history, options),
});

function check(history: History, { elections = 10, windowMs = 5000, leaderlessMs }: ElectionStormOptions): Verdict {
  const reported = electionTimes(history);
  const [times, noun] = reported.length > 0 ? [reported, 'elections'] : [takeoversOf(history), 'changes of leader'];
  const reigns = reignsOf(history);
  if (times.length === 0 && reigns.length === 0)
    return unknown(name, 'no election and no leader was seen: check `inspect` and `leads`');
  const worst = busiest(times, milliseconds(windowMs));
  const gap = longestLeaderless(history, reigns);
  const minutes = history.endedAt / 60e9;
  const perMinute = minutes > 0 ? times.length / minutes : 0;
  const details = {
    elections: times.length,
    perMinute,
    mostInWindow: worst.count,
    windowMs,
    leaderlessMs: gap.length / 1e6,
    changes: reigns.length,
  };
  const window = formatDuration(milliseconds(windowMs));
  const text = `${formatCount(times.length)} ${noun} (${formatCount(Math.round(perMinute))} per minute, at most ${worst.count} in ${window}), ${reigns.length} leaders, leaderless for at most ${formatDuration(gap.length)}`;
  const anomalies: Anomaly[] = [];
  if (worst.count > elections) {
    anomalies.push({
      name: 'election-storm',
      because: `Election storm: ${worst.count} ${noun} within ${window}, starting at ${formatDuration(worst.from)} (limit: ${elections}).`,
      operations: [],
      at: worst.from,
    });
  }
  if (leaderlessMs !== undefined && gap.length > milliseconds(leaderlessMs)) {
    anomalies.push({
      name: 'election-storm',
      because: `Election storm: there was no leader for ${formatDuration(gap.length)}, starting at ${formatDuration(gap.from)} (limit: ${formatDuration(milliseconds(leaderlessMs))}).`,
      operations: [],
      at: gap.from,
    });
  }
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`, details);
  if (reported.length === 0 && isUndersampled(history, worst.count, milliseconds(windowMs))) {
    return unknown(
      name,
      `${text}; most samples show a new leader, so there may be more: lower \`observeEvery\``,
      details,
    );
  }
  return valid(name, text, details);
}

function isUndersampled({ header, observations }: History, changes: number, window: Nanos): boolean {
  const timesOf = (node: string) => observations.filter((sample) => sample.node === node).map(({ at }) => at);
  return changes > 1 && header.nodes.every((node) => busiest(timesOf(node), window).count < 2 * changes);
}

/** The start time of each election, from `candidate` notes or, if there are none, from increases of the metric. */
export function electionTimes(history: History): readonly Nanos[] {
  const notes = history.events.filter((event) => event.kind === 'note' && event.name === 'candidate');
  if (notes.length > 0) return notes.map(({ at }) => at).sort((a, b) => a - b);
  const times: Nanos[] = [];
  const before = new Map<string, number>();
  for (const { at, node, metrics } of history.observations) {
    const total = metrics.consensus_leader_elections_total;
    if (total === undefined) continue;
    const last = before.get(node) ?? 0;
    // A counter that decreased was reset by a restart.
    for (let i = 0; i < (total < last ? total : total - last); i++) times.push(at);
    before.set(node, total);
  }
  return times.sort((a, b) => a - b);
}

function busiest(times: readonly Nanos[], window: Nanos): { readonly count: number; readonly from: Nanos } {
  let best = { count: 0, from: 0 };
  let start = 0;
  for (let end = 0; end < times.length; end++) {
    while ((times[end] as number) - (times[start] as number) > window) start++;
    const count = end - start + 1;
    if (count > best.count) best = { count, from: times[start] as number };
  }
  return best;
}

/** The longest observed gap between leaders. It may start at time 0, and ends at the last observation at the latest. */
function longestLeaderless(
  history: History,
  reigns: readonly Reign[],
): { readonly length: Nanos; readonly from: Nanos } {
  const observedAt = history.observations.map(({ at }) => at).sort((a, b) => a - b);
  let best = { length: 0, from: 0 };
  let covered: Nanos = 0;
  for (const from of [...reigns.map((reign) => reign.from), observedAt.at(-1) ?? 0]) {
    if (from - covered > best.length && observedAt.some((at) => at > covered && at < from)) {
      best = { length: from - covered, from: covered };
    }
    for (const reign of reigns) if (reign.from <= from) covered = Math.max(covered, reign.until);
    covered = Math.max(covered, from);
  }
  return best;
}
