/**
 * Guards timing checks against an overloaded host. Nodes are observed at a fixed interval, and observations bypass the
 * target's queues, so a late observation means that the node was waiting for a CPU.
 *
 * This suits nodes that simulate work with timers, as the built-in mechanisms do. A real system may be slow to observe for
 * its own reasons.
 */

import { formatDuration } from '../../harness/core/measure/format.ts';
import { percentile } from '../../harness/core/measure/latency.ts';
import { type Interval, isDisturbed } from '../../harness/core/measure/phases.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { History, Nanos, NodeId, Observation } from '../../harness/core/model/types.ts';
import { type Checker, unknown } from '../../harness/core/model/verdict.ts';

/**
 * Outside the simulator, turns a failure into an inconclusive result if a node was stalled for too long. A pass is unchanged.
 *
 * @param lostMs how long a node may stall in any 2 s, in ms. Keep it well below the checker's own slack, because a call
 *   passes through several nodes. Default: 250.
 */
export const unlessTooBusy = (checker: Checker, lostMs = 250): Checker => ({
  name: checker.name,
  check(history) {
    const verdict = checker.check(history);
    if (verdict.valid !== 'invalid' || history.header.world === 'sim') return verdict;
    for (const node of history.header.nodes) {
      const stalled = worstStall(history, node);
      if (Math.round(stalled / 1e6) <= lostMs) continue;
      const reason = `${node} waited ${formatDuration(stalled)} for CPU or disk; limit: ${formatDuration(lostMs * 1e6)}`;
      return unknown(checker.name, `the host was too busy for a timing check (${reason}): ${verdict.summary}`);
    }
    return verdict;
  },
});

const window = seconds(2);
/** Nemeses that do not delay observations of their target nodes. */
const harmless = ['dependency', 'operator', 'overload', 'clock', 'loss', 'duplicate', 'partition', 'lull'];

/** The most time that the node lost within one window. */
function worstStall(history: History, node: NodeId): Nanos {
  const { endedAt } = history;
  const samples = history.observations.filter((sample) => sample.node === node);
  const faults = history.faults.filter(({ nodes }) => nodes.includes(node));
  const gaps = [...samples, undefined].map((sample, index) => ({
    from: samples[index - 1]?.at ?? 0,
    to: sample?.at ?? endedAt,
    isSyncing: isStillSyncing(samples[index - 1], sample),
  }));
  // Very few samples do not show the interval: the node was barely reachable.
  const interval = samples.length < 4 ? 0 : (percentile(gaps.map(lengthOf), 0.5) ?? 0);
  const losses = gaps
    .filter((gap) => !isDisturbed({ faults, endedAt }, gap, { besides: harmless }))
    .map((gap) => ({ at: gap.to, lost: Math.max(0, lengthOf(gap) - (gap.isSyncing ? 0 : interval)) }));
  const lostUntil = (end: Nanos): Nanos =>
    losses.reduce((sum, { at, lost }) => (at <= end && at > end - window ? sum + lost : sum), 0);
  return losses.reduce((worst, { at }) => Math.max(worst, lostUntil(at)), 0);
}

const lengthOf = ({ from, to }: Interval): Nanos => to - from;

/** Whether an fsync that had begun at one sample was unfinished at the next, for nodes that count them. */
const isStillSyncing = (before: Observation | undefined, after: Observation | undefined): boolean =>
  after !== undefined && (after.metrics.disk_syncs_done_total ?? 0) < (before?.metrics.disk_syncs_begun_total ?? 0);
