/** The `sharded-store` target: every key must stay linearizable through machine failures and slot moves. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { linearizable } from '#checkers/consistency/linearizable';
import { breaches } from '#checkers/lib/breaches';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { Control, FaultRule, Scenario } from '#harness/core/model/pattern';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { registerClient } from '../../mechanisms/partitioning/client.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';
import { often, usual, within } from '../../mechanisms/parts/scenario.ts';
import { holdsUnderFaults } from '../checkers/figures.ts';
import { allAs, numbered } from '../parts/host.ts';
import { reference, shardedStoreNode } from './sharded-store.ts';

const cutOff = (lasts: number, gap: number): FaultRule => ({
  nemesis: 'partition',
  options: { shape: 'isolate-primary', role: 'storage' },
  first: within(gap, gap + 300),
  lasts: within(lasts, lasts + 200),
});

/** Isolates a primary from its replicas, while the router can still reach it. */
export const failover: Scenario = {
  ...usual,
  workload: 'register',
  workloadOptions: { keys: 10, casShare: 0.1 },
  concurrency: 30,
  rate: 50,
  faults: [cutOff(1200, 1200)],
  checkers: [crashes(), served({ medianMs: 60, recoveryMs: 1000 })],
};

export const timingInDocker = { heartbeatMs: 150, leaseMs: 900 };
export const failoverInDocker: Partial<Scenario> = {
  rate: 30,
  duration: seconds(9),
  settle: seconds(2),
  settings: timingInDocker,
  faults: [cutOff(3000, 3500)],
};

/**
 * An abandoned move leaves a slot without an owner. That does not violate linearizability, so it needs its own checker.
 */
const everyKeyHasAShard = breaches({
  name: 'owned',
  anomaly: 'orphaned-slot',
  what: 'keys',
  cases({ operations }) {
    const last = new Map(operations.filter(({ phase }) => phase === 'final').map((read) => [read.key, read]));
    return [...last.values()].map(({ key, index, calledAt, completion }) => ({
      at: calledAt,
      operations: [index],
      breach:
        completion.type === 'fail'
          ? `Orphaned slot: ${key} could not be read after all faults had healed (${completion.error}).`
          : undefined,
    }));
  },
});

export const movesUnderFaults: Control = {
  name: 'moves-under-faults',
  about: 'slots move under kills, power failures, pauses and partitions',
  scenario: {
    ...failover,
    settle: seconds(1),
    settings: { resizeEveryMs: 700 },
    faults: [
      often('kill'),
      often('power', { role: 'storage' }),
      often('pause', { target: 'primary' }),
      often('partition', { shape: 'random' }),
    ],
    checkers: [crashes(), onlyAsPlanned(unlessTooBusy(everyKeyHasAShard))],
  },
  inDocker: { ...failoverInDocker, settings: { ...timingInDocker, resizeEveryMs: 2000 } },
};

export const linearizableKeys = linearizable({ model: 'cas-register' });

const shardFailover = definePattern({
  id: 'sharded-store/shard-failover',
  title: 'A shard loses its primary',
  card: {
    section: 'Mechanism Specifications, Valid Compositions, P1 + P2',
    symptoms:
      'After a network partition, the keys of one shard return old values or lose writes, while the other shards are fine.',
    causes:
      "The shard's primary was cut off from its replicas, which elected a new one. The router can still reach the old primary, and it keeps serving.",
    detection:
      'Alert when two nodes claim to be the primary of one shard, or when the router uses a primary with an outdated epoch.',
    prevention: 'Fence the old primary: it must stop serving when its lease expires, before a replica can take over.',
  },
  claims: [
    holdsUnderFaults(
      'compositions/valid-partitioning-replication',
      'Partitioning and replication combine into a correct store',
      linearizableKeys,
    ),
  ],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'not-fenced',
      about: 'a primary that is isolated from its replicas keeps serving its shard',
      switches: { fenced: false },
      expect: ['nonlinearizable', 'stale-read'],
      scenario: failover,
      inDocker: failoverInDocker,
    }),
  ],
  controls: [movesUnderFaults],
});

export const shardedStore = defineTarget({
  name: 'sharded-store',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P1 + P2',
  worlds: ['sim', 'docker'],
  roles: (count) => ({ r1: 'router', ...allAs('storage', numbered('n', Math.max(3, count - 1))) }),
  defaultNodes: 4,
  clientRole: 'router',
  reference,
  node: shardedStoreNode,
  clients: { register: registerClient },
  /** Reports the primary of the first shard. */
  leads(state) {
    const member = field(state, 's1');
    return field(member, 'role') === 'primary' ? { term: numberField(member, 'epoch', 0) } : undefined;
  },
  patterns: [shardFailover],
});
