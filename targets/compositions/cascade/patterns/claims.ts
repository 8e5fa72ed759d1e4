/** The transitions and notes of the cascade diagram, measured on the run without safeguards. */

import { percent } from '#harness/core/measure/format';
import type { History } from '#harness/core/model/types';
import type { Claim } from '#targets/catalogue/flaws';
import { callsBetween, isOk, shareOf } from '../../checkers/figures.ts';
import { orderOfRecovery } from '../checkers/chain.ts';
import { formatTime, isRejectedByBreaker, type StateName, type Times, timesOf } from '../checkers/states.ts';

const claim = (
  slug: string,
  quote: string,
  measure: (times: Times, run: History) => ReturnType<Claim['measure']>,
): Claim => ({
  id: `cascade/${slug}`,
  quote,
  measure: ({ flawed }) => flawed && measure(timesOf(flawed), flawed),
});

const transition = (
  slug: string,
  from: StateName,
  to: StateName,
  remark: (times: Times) => string | undefined = () => undefined,
): Claim =>
  claim(slug, `${to} comes after ${from}`, (times) => {
    const [before, after] = [times[from], times[to]];
    if (before === undefined || after === undefined) return undefined;
    return {
      measured: `${from} at ${formatTime(before)}, ${to} at ${formatTime(after)}. ${remark(times) ?? ''}`.trim(),
      holds: before <= after,
    };
  });

export const claims: readonly Claim[] = [
  transition('partition-to-consensus-loss', 'PartitionFailure', 'ConsensusLoss'),
  transition(
    'consensus-to-replication-lag',
    'ConsensusLoss',
    'ReplicationLag',
    () => 'Lag is measured here by the age of the last version; the serving replicas are not missing any write.',
  ),
  transition(
    'lag-to-cache-invalidation',
    'ReplicationLag',
    'CacheInvalidation',
    () => 'This requires a gateway that drops its cache when replicas lag.',
  ),
  transition('invalidation-to-hotspots', 'CacheInvalidation', 'LoadImbalance'),
  transition('imbalance-to-open-circuit', 'LoadImbalance', 'CircuitOpen'),
  transition('recovery-traffic-shift', 'CircuitOpen', 'LoadRebalance', () => 'This is an operator action.'),
  transition('recovery-cache-rebuild', 'LoadRebalance', 'CacheWarm', () => 'This is an operator action.'),
  transition('recovery-replica-catch-up', 'CacheWarm', 'ReplicationCatchup', () => 'The network heals in between.'),
  transition('recovery-new-leader', 'ReplicationCatchup', 'ConsensusReform'),
  transition('recovery-network-last', 'ConsensusReform', 'PartitionHeal', orderOfRecovery),
  transition('recovery-full', 'PartitionHeal', 'HealthySystem'),
  claim(
    'consensus-loss-no-writes',
    'Nothing can be written without a quorum',
    ({ ConsensusLoss: lost, PartitionHeal: healed }, run) => {
      if (lost === undefined || healed === undefined) return undefined;
      const writes = callsBetween(run, lost, healed).filter(({ action }) => action === 'write');
      const done = writes.filter((write) => isOk(write) && Number(write.returnedAt) < healed).length;
      return writes.length === 0
        ? undefined
        : { measured: `${done} of ${writes.length} writes succeeded before the heal`, holds: done === 0 };
    },
  ),
  claim(
    'open-circuit-degraded',
    'With an open circuit, only some requests are served',
    ({ CircuitOpen: opened, LoadRebalance: shifted }, run) => {
      if (opened === undefined || shifted === undefined) return undefined;
      const reads = callsBetween(run, opened, shifted).filter(({ action }) => action === 'read');
      return {
        measured: `between the first circuit opening and the rebalance, ${percent(shareOf(reads, isOk))} of ${reads.length} reads succeeded and the breaker rejected ${percent(shareOf(reads, isRejectedByBreaker))}`,
        holds: reads.some(isOk) && reads.some(isRejectedByBreaker),
      };
    },
  ),
];
