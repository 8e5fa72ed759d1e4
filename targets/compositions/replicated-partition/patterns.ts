/**
 * The `replicated-partition` target. Template 1 as written is the buggy variant, and the fixed variant waits for a
 * replica.
 */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { formatDuration } from '#harness/core/measure/format';
import { increasesOf } from '#harness/core/measure/series';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { History } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Claim, ShownRuns } from '../../catalogue/flaws.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';
import { notesOf } from '../../mechanisms/parts/notes.ts';
import {
  failover,
  failoverInDocker,
  linearizableKeys,
  movesUnderFaults,
  shardedStore,
  timingInDocker,
} from '../sharded-store/patterns.ts';
import { asWritten } from './template.ts';

/** The template does not specify the lease. */
const { leaseMs } = timingInDocker;

const runAsWritten = ({ flawed, fixed }: ShownRuns): History | undefined =>
  [flawed, fixed].find((run) => run?.header.variant.mode === asWritten.mode);

/** The longest time for which a replica of the first shard lacked a write that was visible at its primary. */
function longestLagMs({ observations }: History): number {
  const samples = observations.map(({ at, state, leads }) => ({
    at,
    leads,
    visible: numberField(field(state, 's1'), 'visible', Number.NaN),
  }));
  const atPrimary = samples.filter(({ leads }) => leads !== undefined);
  return Math.max(
    0,
    ...samples.map(({ at, visible }) => (at - (atPrimary.find((sample) => sample.visible > visible)?.at ?? at)) / 1e6),
  );
}

const claims: readonly Claim[] = [
  {
    id: 'templates/partition-whole',
    quote: 'Template 1 works as written',
    measure(runs) {
      const run = runAsWritten(runs);
      if (run === undefined || run.faults.length > 0) return undefined;
      const verdict = linearizableKeys.check(run);
      if (verdict.valid === 'unknown') return undefined;
      return {
        measured: `as written and without faults: ${verdict.summary}`,
        holds: verdict.valid === 'valid',
      };
    },
  },
  {
    id: 'templates/partition-lag-target',
    quote: 'Replicas stay within the 100 ms lag target',
    measure(runs) {
      const run = runAsWritten(runs);
      if (run === undefined || run.faults.length === 0) return undefined;
      const lagMs = Math.round(longestLagMs(run));
      return {
        measured: `during a partition, a replica lagged by ${formatDuration(lagMs * 1e6)} while writes were still acknowledged`,
        holds: lagMs <= Number(asWritten.lagTargetMs),
      };
    },
  },
  {
    id: 'templates/partition-rebalance',
    quote: 'Partitions move to a new shard without an operator',
    measure(runs) {
      const run = runAsWritten(runs);
      if (run === undefined || notesOf(run, 'resized').length === 0) return undefined;
      const moves = increasesOf(run, 'partition_moves_total').reduce((sum, { by }) => sum + by, 0);
      return {
        measured: `a third shard joined, and ${moves} of ${asWritten.slots} partitions moved automatically`,
        holds: moves > 0,
      };
    },
  },
];

const lostAtFailover = definePattern({
  id: 'replicated-partition/lost-at-failover',
  title: 'Template 1 loses acknowledged writes',
  card: {
    section: 'Mechanism Specifications, Implementation Templates, Template 1: Replicated Partition',
    symptoms: 'After a shard fails over, recently acknowledged writes are missing and clients read older values.',
    causes:
      'Template 1 uses Raft only to place partitions, and replicates the data asynchronously. Its 100 ms lag target is not enforced, so an isolated primary keeps acknowledging writes that no replica has.',
    detection:
      "Alert when a shard's replica lag exceeds the target. At failover, compare the log positions of the old and new primary.",
    prevention: 'Acknowledge a write only after a replica has it (semi-synchronous replication).',
  },
  claims,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'as-written',
      about: 'the template as written: Raft decides the placement, but writes do not wait for any replica',
      switches: asWritten,
      expect: ['nonlinearizable', 'stale-read'],
      scenario: failover,
      inDocker: { ...failoverInDocker, settings: { leaseMs } },
    }),
  ],
  controls: [
    {
      name: 'shard-joins',
      about: 'the template as written, without faults: a shard joins and partitions move to it',
      scenario: {
        ...failover,
        duration: seconds(3),
        faults: [],
        settings: { resizeEveryMs: 1800, ...asWritten },
        workloadOptions: { keys: 10, staleWithinMs: 3_600_000 },
        checkers: [...failover.checkers, onlyAsPlanned(unlessTooBusy(linearizableKeys))],
      },
      inDocker: { rate: 30, duration: seconds(7), settings: { leaseMs, resizeEveryMs: 4500, ...asWritten } },
    },
    { ...movesUnderFaults, inDocker: { ...failoverInDocker, settings: { leaseMs, resizeEveryMs: 2000 } } },
  ],
});

export const replicatedPartition = defineTarget({
  ...shardedStore,
  name: 'replicated-partition',
  label: 'P1 + P2 + P5',
  reference: { ...shardedStore.reference, ...asWritten, mode: 'semi-sync' },
  patterns: [lostAtFailover],
});
