/** The arrows and the notes of the document's diagram, held against the run without preventions. */

import type { Claim } from '../../../../harness/core/model/pattern.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import { callsBetween, isOk, percent, shareOf } from '../../checkers/figures.ts';
import { orderOfRecovery } from '../checkers/chain.ts';
import { inSeconds, isTurnedAway, type StateName, type Times, timesOf } from '../checkers/states.ts';

const claim = (
  slug: string,
  quote: string,
  measure: (times: Times, run: History) => ReturnType<Claim['measure']>,
): Claim => ({
  id: `cascade/${slug}`,
  quote,
  measure: ({ flawed }) => flawed && measure(timesOf(flawed), flawed),
});

const arrow = (
  slug: string,
  from: StateName,
  to: StateName,
  remark: (times: Times) => string | undefined = () => undefined,
): Claim =>
  claim(slug, `${from} --> ${to}`, (times) => {
    const [before, after] = [times[from], times[to]];
    if (before === undefined || after === undefined) return undefined;
    return {
      measured: `${from} at ${inSeconds(before)}, ${to} at ${inSeconds(after)}. ${remark(times) ?? ''}`.trim(),
      holds: before <= after,
    };
  });

export const claims: readonly Claim[] = [
  arrow('partition-to-consensus-loss', 'PartitionFailure', 'ConsensusLoss'),
  arrow(
    'consensus-to-replication-lag',
    'ConsensusLoss',
    'ReplicationLag',
    () => 'That is lag by the age of the last version; the replicas that serve lack no write.',
  ),
  arrow(
    'lag-to-cache-invalidation',
    'ReplicationLag',
    'CacheInvalidation',
    () => 'It takes a gateway that drops its cache when replicas lag.',
  ),
  arrow('invalidation-to-hotspots', 'CacheInvalidation', 'LoadImbalance'),
  arrow('imbalance-to-open-circuit', 'LoadImbalance', 'CircuitOpen'),
  arrow('recovery-traffic-shift', 'CircuitOpen', 'LoadRebalance', () => 'An operator does it.'),
  arrow('recovery-cache-rebuild', 'LoadRebalance', 'CacheWarm', () => 'An operator does it.'),
  arrow('recovery-replica-catch-up', 'CacheWarm', 'ReplicationCatchup', () => 'The heal lies between them.'),
  arrow('recovery-new-leader', 'ReplicationCatchup', 'ConsensusReform'),
  arrow('recovery-network-last', 'ConsensusReform', 'PartitionHeal', orderOfRecovery),
  arrow('recovery-full', 'PartitionHeal', 'HealthySystem'),
  claim('consensus-loss-no-writes', 'Impact: No writes', ({ ConsensusLoss: lost, PartitionHeal: healed }, run) => {
    if (lost === undefined || healed === undefined) return undefined;
    const writes = callsBetween(run, lost, healed).filter(({ action }) => action === 'write');
    const done = writes.filter((write) => isOk(write) && Number(write.returnedAt) < healed).length;
    return writes.length === 0
      ? undefined
      : { measured: `${done} of ${writes.length} writes succeeded before the heal`, holds: done === 0 };
  }),
  claim('open-circuit-degraded', 'Service Degraded', ({ CircuitOpen: opened, LoadRebalance: shifted }, run) => {
    if (opened === undefined || shifted === undefined) return undefined;
    const reads = callsBetween(run, opened, shifted).filter(({ action }) => action === 'read');
    return {
      measured: `from the first opening until the load was balanced ${percent(shareOf(reads, isOk))} of ${reads.length} reads were served, and the breaker turned ${percent(shareOf(reads, isTurnedAway))} away`,
      holds: reads.some(isOk) && reads.some(isTurnedAway),
    };
  }),
];
