/** `replication/async-loss`: acknowledged writes that were not yet replicated are lost with the primary. */

import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { percentile } from '#harness/core/measure/latency';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import type { History } from '#harness/core/model/types';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import type { Claim } from '#targets/catalogue/flaws';
import { cards } from '#workloads/contracts/replication/cards';
import { often, within } from '../../parts/scenario.ts';
import { reference } from '../settings.ts';
import { appends, commonInDocker } from './scenario.ts';

const scenario: Scenario = {
  ...appends,
  faults: [often('partition', { shape: 'isolate-primary' }, within(900, 1400))],
};
const inDocker: Partial<Scenario> = {
  ...commonInDocker,
  faults: [often('partition', { shape: 'isolate-primary' }, within(2500, 3000))],
};

const medianWriteMs = (history: History | undefined): number | undefined =>
  percentile(
    (history?.operations ?? []).flatMap(({ action, completion, calledAt, returnedAt }) =>
      action === 'append' && completion.type === 'ok' && returnedAt !== undefined
        ? [(returnedAt - calledAt) / 1e6]
        : [],
    ),
    0.5,
  );

const addedLatency: Claim = {
  id: 'replication/latency-same-dc',
  quote: 'Replication within a data centre adds 2 ms to a write',
  measure({ flawed, fixed }) {
    // Simulated delays are random draws, so they cannot confirm a latency claim.
    if (fixed?.header.world === 'sim') return undefined;
    const [asynchronous, semi] = [medianWriteMs(flawed), medianWriteMs(fixed)];
    if (asynchronous === undefined || semi === undefined) return undefined;
    const measured = `median write latency is ${semi.toFixed(1)} ms with semi-synchronous replication and ${asynchronous.toFixed(1)} ms with asynchronous replication`;
    return { measured, holds: semi - asynchronous <= 2 };
  },
};

export const asyncLoss = definePattern({
  ...cards.asyncLoss,
  claims: [addedLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'asynchronous',
      about: "a write is acknowledged once it is on the primary's disk, before any replica has it",
      switches: { mode: 'async' },
      expect: ['lost-write'],
      scenario,
      inDocker,
    }),
  ],
  controls: [
    {
      name: 'takes-turns',
      about: 'a replica loses its disk and is rebuilt, then the primary is killed and the other two keep serving',
      scenario: {
        ...scenario,
        rate: 50,
        duration: seconds(7),
        settings: { batchEntries: 4 },
        faults: [
          { nemesis: 'wipe', options: { spare: 'primary' }, first: within(1500, 1600), lasts: within(100, 200) },
          { nemesis: 'kill', options: { target: 'primary' }, first: within(3000, 3100), lasts: seconds(4) },
        ],
        checkers: [crashes(), served({ recoveryMs: 3000, despite: ['kill'] })],
      },
    },
    {
      name: 'bounded-loss',
      about:
        "with asynchronous replication, a failover loses only the writes acknowledged during the old primary's last lease",
      scenario: {
        ...scenario,
        settings: { mode: 'async' },
        // Allow for a slow disk, which delays the acknowledgement of writes accepted at the end of the lease.
        workloadOptions: { linearizable: false, lossWithinMs: reference.leaseMs + 100 },
      },
      inDocker: {
        ...inDocker,
        workloadOptions: { linearizable: false, lossWithinMs: 800 },
        settings: { ...inDocker.settings, mode: 'async' },
      },
    },
    {
      name: 'forgets-nothing',
      about:
        'no acknowledged write is lost while successive primaries are partitioned, lose power and lose their disks',
      scenario: {
        ...scenario,
        // Many clients write to the partitioned primary, so its log grows longer than its successor's.
        concurrency: 25,
        rate: 150,
        faults: [
          often('partition', { shape: 'isolate-primary' }, within(400, 900)),
          often('kill', { target: 'primary' }, within(300, 900)),
          often('power', { target: 'all' }, within(20, 300)),
          often('disk-slow', { target: 'all', byMs: 30 }, within(400, 900)),
          often('wipe', {}, within(50, 300)),
        ],
      },
      inDocker,
    },
    {
      name: 'synchronous',
      about: 'every replica that serves reads has all acknowledged writes, so the cluster is linearizable',
      scenario: {
        ...scenario,
        workload: 'register',
        workloadOptions: { casShare: 0 },
        duration: seconds(3),
        settings: { mode: 'sync' },
        faults: [
          often('partition', { shape: 'random' }),
          often('pause'),
          often('power', { target: 'minority' }),
          often('slow', { meanMs: 60, target: 'all' }),
          often('wipe'),
        ],
      },
      inDocker: {
        ...inDocker,
        workload: 'register',
        workloadOptions: { casShare: 0 },
        settings: { ...inDocker.settings, mode: 'sync' },
      },
    },
  ],
});
