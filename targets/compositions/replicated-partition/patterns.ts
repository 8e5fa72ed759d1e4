/** Template 1 as a target. As it is written it is the flawed variant; the reference differs in one line, and waits for a replica. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { increasesOf } from '../../../harness/core/measure/series.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { Claim, ShownRuns } from '../../../harness/core/model/pattern.ts';
import type { History } from '../../../harness/core/model/types.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';
import { notesOf } from '../../mechanisms/parts/notes.ts';
import {
  failover,
  failoverInDocker,
  movesUnderFaults,
  oneRegisterAKey,
  patientInDocker,
  shardedStore,
} from '../sharded-store/patterns.ts';
import { asWritten } from './template.ts';

/** The template says nothing of the lease. */
const { leaseMs } = patientInDocker;

const runAsWritten = ({ flawed, fixed }: ShownRuns): History | undefined =>
  [flawed, fixed].find((run) => run?.header.variant.mode === asWritten.mode);

/** The longest time for which a replica of the first shard lacked what its primary had shown. */
function longestLagMs({ observations }: History): number {
  const looks = observations.map(({ at, state, leads }) => ({
    at,
    leads,
    visible: numberField(field(state, 's1'), 'visible', Number.NaN),
  }));
  const shown = looks.filter(({ leads }) => leads !== undefined);
  return Math.max(
    0,
    ...looks.map(({ at, visible }) => (at - (shown.find((look) => look.visible > visible)?.at ?? at)) / 1e6),
  );
}

const claims: readonly Claim[] = [
  {
    id: 'templates/partition-whole',
    quote: 'Template 1: Replicated Partition',
    measure(runs) {
      const run = runAsWritten(runs);
      if (run === undefined || run.faults.length > 0) return undefined;
      const verdict = oneRegisterAKey.check(run);
      if (verdict.valid === 'unknown') return undefined;
      return {
        measured: `as it is written, and without a fault: ${verdict.summary}`,
        holds: verdict.valid === 'valid',
      };
    },
  },
  {
    id: 'templates/partition-lag-target',
    quote: 'lag_target: 100ms',
    measure(runs) {
      const run = runAsWritten(runs);
      if (run === undefined || run.faults.length === 0) return undefined;
      const lagMs = Math.round(longestLagMs(run));
      return {
        measured: `across a cut a replica was ${lagMs} ms behind, and writes were acknowledged all the same`,
        holds: lagMs <= Number(asWritten.lagTargetMs),
      };
    },
  },
  {
    id: 'templates/partition-rebalance',
    quote: 'rebalance: automatic',
    measure(runs) {
      const run = runAsWritten(runs);
      if (run === undefined || notesOf(run, 'resized').length === 0) return undefined;
      const moves = increasesOf(run, 'partition_moves_total').reduce((sum, { by }) => sum + by, 0);
      return {
        measured: `a third shard joined, and ${moves} of ${asWritten.slots} partitions moved without a command`,
        holds: moves > 0,
      };
    },
  },
];

const lostAtFailover = definePattern({
  id: 'replicated-partition/lost-at-failover',
  title: 'Template 1 loses acknowledged writes',
  card: {
    section: 'Implementation Templates, Template 1: Replicated Partition',
    symptoms: 'Data Loss Risk; Low (async)',
    causes: 'consistency: async',
    prevention: 'Consistency: Configurable (sync/async)',
  },
  claims,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'as-written',
      about: 'the template as it is written: Raft agrees on where a partition is, and its writes wait for no replica',
      switches: asWritten,
      expect: ['nonlinearizable', 'stale-read'],
      scenario: failover,
      inDocker: { ...failoverInDocker, settings: { leaseMs } },
    }),
  ],
  controls: [
    {
      name: 'shard-joins',
      about: 'the template as it is written, without a fault: a shard joins, and partitions move to it',
      scenario: {
        ...failover,
        duration: seconds(3),
        faults: [],
        settings: { resizeEveryMs: 1800, ...asWritten },
        workloadOptions: { keys: 10, staleWithinMs: 3_600_000 },
        checkers: [...failover.checkers, onlyAsPlanned(unlessTooBusy(oneRegisterAKey))],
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
