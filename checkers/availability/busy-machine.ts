/**
 * A promise about time says nothing where the machine gave its nodes none. Whether it did shows in the looks at them, which are taken at
 * even intervals and wait in no queue of the target: a look that comes late has waited for a processor.
 *
 * For nodes whose work costs timers and no processor, as that of our mechanisms. A real system may be slow to look at by its own fault.
 */

import { isDisturbed, quantile, type Stretch } from '../../harness/core/measure/series.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { History, Nanos, NodeId, Observation } from '../../harness/core/model/types.ts';
import { type Checker, unknown } from '../../harness/core/model/verdict.ts';

/**
 * Outside of the simulator, a conviction becomes `unknown` where a node lost too much time. An acquittal stands.
 *
 * @param lostMs so much a node may lose within two seconds: well below the checker's own slack, since a call passes several
 */
export const unlessTooBusy = (checker: Checker, lostMs = 250): Checker => ({
  name: checker.name,
  check(history) {
    const verdict = checker.check(history);
    if (verdict.valid !== 'invalid' || history.header.world === 'sim') return verdict;
    for (const node of history.header.nodes) {
      const lost = Math.round(mostLost(history, node) / 1e6);
      if (lost <= lostMs) continue;
      const why = `${node} waited ${lost} ms for a processor or its disk, and ${lostMs} ms can be borne`;
      return unknown(checker.name, `the machine was too busy to judge (${why}): ${verdict.summary}`);
    }
    return verdict;
  },
});

const window = seconds(2);
/** These delay no look at the nodes that they hit. */
const harmless = ['dependency', 'operator', 'overload', 'clock', 'loss', 'duplicate', 'partition', 'lull'];

function mostLost(history: History, node: NodeId): Nanos {
  const { endedAt } = history;
  const looks = history.observations.filter((look) => look.node === node);
  const faults = history.faults.filter(({ nodes }) => nodes.includes(node));
  const gaps = [...looks, undefined].map((look, place) => ({
    ...{ from: looks[place - 1]?.at ?? 0, to: look?.at ?? endedAt },
    isSyncing: isStillSyncing(looks[place - 1], look),
  }));
  // So few looks show no interval: the node was hardly to be reached.
  const usual = looks.length < 4 ? 0 : (quantile(gaps.map(lengthOf), 0.5) ?? 0);
  const losses = gaps
    .filter((gap) => !isDisturbed({ faults, endedAt }, gap, { besides: harmless }))
    .map((gap) => ({ at: gap.to, lost: Math.max(0, lengthOf(gap) - (gap.isSyncing ? 0 : usual)) }));
  const lostUntil = (end: Nanos): Nanos =>
    losses.reduce((sum, { at, lost }) => (at <= end && at > end - window ? sum + lost : sum), 0);
  return losses.reduce((most, { at }) => Math.max(most, lostUntil(at)), 0);
}

const lengthOf = ({ from, to }: Stretch): Nanos => to - from;

/** A sync that had begun at one look was not done at the next, of a node that counts them. */
const isStillSyncing = (before: Observation | undefined, look: Observation | undefined): boolean =>
  look !== undefined && (look.metrics.disk_syncs_done_total ?? 0) < (before?.metrics.disk_syncs_begun_total ?? 0);
