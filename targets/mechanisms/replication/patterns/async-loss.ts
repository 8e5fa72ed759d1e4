/** `replication/async-loss`: what a primary has acknowledged and not yet passed on dies with it. */

import { crashes } from '../../../../checkers/availability/crashes.ts';
import { served } from '../../../../checkers/availability/served.ts';
import { quantile } from '../../../../harness/core/measure/series.ts';
import { defineFlaw, definePattern, seconds } from '../../../../harness/core/model/define.ts';
import type { Claim, Scenario } from '../../../../harness/core/model/target.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import { often, within } from '../../parts/scenario.ts';
import { reference } from '../settings.ts';
import { appends, commonInDocker, recoveryTimes } from './scenario.ts';

const scenario: Scenario = {
  ...appends,
  faults: [often('partition', { shape: 'isolate-primary' }, within(900, 1400))],
};
const inDocker: Partial<Scenario> = {
  ...commonInDocker,
  faults: [often('partition', { shape: 'isolate-primary' }, within(2500, 3000))],
};

const medianOf = (history: History | undefined): number | undefined =>
  quantile(
    (history?.operations ?? []).flatMap(({ action, completion, calledAt, returnedAt }) =>
      action === 'append' && completion.type === 'ok' && returnedAt !== undefined
        ? [(returnedAt - calledAt) / 1e6]
        : [],
    ),
    0.5,
  );

const addedLatency: Claim = {
  id: 'replication/latency-same-dc',
  quote: 'Same-DC: +2ms',
  measure({ flawed, fixed }) {
    const [asynchronous, semi] = [medianOf(flawed), medianOf(fixed)];
    if (asynchronous === undefined || semi === undefined) return undefined;
    const measured = `a write takes ${semi.toFixed(1)} ms at the median, and ${asynchronous.toFixed(1)} ms where it waits for no replica`;
    return { measured, holds: semi - asynchronous <= 2 };
  },
};

export const asyncLoss = definePattern({
  id: 'replication/async-loss',
  title: 'Writes that die with the primary',
  card: {
    section:
      'M2: Replication (P2), Core Specification, and Failure Recovery Times; the document has no failure pattern of this name',
    symptoms: 'Low (async)',
    prevention: 'Configurable (sync/async)',
    resolution: 'Recovery: Leader election',
    ...recoveryTimes,
  },
  claims: [addedLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'asynchronous',
      about: 'a write is acknowledged when it is on the disk of the primary, before any replica has it',
      switches: { mode: 'async' },
      expect: ['lost-write'],
      scenario,
      inDocker,
    }),
  ],
  controls: [
    {
      name: 'takes-turns',
      about: 'a replica loses its disk and is rebuilt; then the primary dies for good, and the two others serve',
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
      about: 'asynchronous, and a failover costs no more than what the old primary acknowledged within its last lease',
      scenario: {
        ...scenario,
        settings: { mode: 'async' },
        // What it takes at the end of its lease is acknowledged when a slow disk has it.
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
        'primaries are cut off, lose their power and their disks one after the other, and nothing acknowledged is lost',
      scenario: {
        ...scenario,
        // Many wait at a primary that is cut off: its log grows longer than that of the next one.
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
      about: 'what is acknowledged is at every replica that answers reads: all of them together are one register',
      scenario: {
        ...scenario,
        workload: 'register',
        workloadOptions: { casShare: 0 },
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
