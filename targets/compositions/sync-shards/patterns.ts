/**
 * Synchronous replication across many shards (P2 + P1), an invalid composition. A write waits for the slowest replica
 * of every shard it touches, so more shards make a slow write more likely.
 */

import { crashes } from '#checkers/availability/crashes';
import { percent } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { ClientFactory } from '#harness/core/model/target';
import type { Completion, History, Operation } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Claim } from '../../catalogue/flaws.ts';
import { registerClient } from '../../mechanisms/partitioning/client.ts';
import { numberField } from '../../mechanisms/parts/fields.ts';
import { usual } from '../../mechanisms/parts/scenario.ts';
import { callsInFault, medianMs, shareOf, tookMs } from '../checkers/figures.ts';
import { latencyTarget } from '../checkers/timing.ts';
import { shardedStore } from '../sharded-store/patterns.ts';
import { layout, wideWrites } from './workloads.ts';

const reference = { ...shardedStore.reference, ...layout, heartbeatMs: 200, leaseMs: 600 } as const;

const wideClient: ClientFactory = (connection, variant) => ({
  invoke({ input }, done) {
    const keys = input as readonly string[];
    const completions: Completion[] = [];
    for (const key of keys)
      registerClient(connection, variant).invoke({ action: 'write', key, input: connection.process }, (completion) => {
        if (completions.push(completion) < keys.length) return;
        done(
          completions.every(({ type }) => type === 'ok')
            ? completion
            : { type: 'info', error: 'not all shards have answered' },
        );
      });
  },
  close() {},
});

const writesOf = (history: History, kind: string): readonly Operation[] =>
  callsInFault(history).filter(({ action }) => action === kind);

const oneSlowDisk = (byMs: number, from: number, lasts: number) => ({
  duration: seconds(from + lasts),
  faults: [{ nemesis: 'disk-slow', options: { role: 'storage', byMs }, first: seconds(from), lasts: seconds(lasts) }],
  checkers: [
    crashes(),
    latencyTarget({
      anomaly: 'latency-explosion',
      when: 'Among the writes to all shards while one disk was slow',
      withinMs: byMs,
      atLeast: 0.6,
      calls: (history) => writesOf(history, 'write-all'),
    }),
  ],
});

const explosion: Claim = {
  id: 'compositions/invalid-sync-replication-scale',
  quote: 'Synchronous replication across many shards makes writes much slower',
  measure({ flawed, fixed }) {
    if (flawed === undefined || fixed === undefined || writesOf(flawed, 'write-all').length === 0) return undefined;
    const byMs = numberField(flawed.faults[0]?.options ?? null, 'byMs', 0);
    const slow = (kind: string): number => shareOf(writesOf(flawed, kind), (write) => tookMs(write) >= byMs);
    const [sync, majority] = [medianMs(writesOf(flawed, 'write-all')), medianMs(writesOf(fixed, 'write-all'))];
    return {
      measured: `a disk slowed by ${byMs} ms delayed ${percent(slow('write-one'))} of single-shard writes and ${percent(slow('write-all'))} of writes to all ${layout.shards} shards; the median latency of the latter was ${Math.round(sync)} ms, compared with ${Math.round(majority)} ms when a majority is enough`,
      holds: sync > 3 * majority && slow('write-all') > slow('write-one'),
    };
  },
};

const latencyExplosion = definePattern({
  id: 'sync-shards/latency-explosion',
  title: 'Sync Replication + High Scale',
  card: {
    section: 'Mechanism Specifications, Invalid Compositions, P2(sync) + P1(many)',
    symptoms:
      'One slow disk delays nearly every write that spans many shards, while most single-shard writes stay fast.',
    causes:
      'A write waits for every replica of every shard that it touches. The more shards it spans, the more likely it includes the slowest node.',
    detection:
      'Plot write latency by the number of shards touched, and look for one replica with a high disk sync time.',
    prevention: 'Acknowledge writes after a majority of replicas instead of all, and keep each write to few shards.',
  },
  claims: [explosion],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'synchronous',
      about: 'a write waits for every replica instead of a majority, so one slow disk delays every write to all shards',
      switches: { mode: 'sync' },
      expect: ['latency-explosion'],
      scenario: {
        ...usual,
        workload: 'wide-writes',
        concurrency: 10,
        rate: 25,
        settle: 0,
        ...oneSlowDisk(100, 2.5, 2.5),
      },
      inDocker: { rate: 8, settings: { heartbeatMs: 400, leaseMs: 1500 }, ...oneSlowDisk(300, 5, 8) },
    }),
  ],
});

export const syncShards = defineTarget({
  ...shardedStore,
  name: 'sync-shards',
  label: 'P2 + P1',
  defaultNodes: 8,
  reference,
  clients: { ...shardedStore.clients, 'wide-writes': wideClient },
  workloads: [wideWrites],
  patterns: [latencyExplosion],
});
