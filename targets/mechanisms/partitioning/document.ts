/** What the document says of partitions, held against what runs have measured, and its mappings tried as they are written there. */
import { defineSignal } from '../../../harness/core/model/define.ts';
import type { Claim, Resolution, Signal } from '../../../harness/core/model/target.ts';
import { answeredWithin, changeSettings, wellAgain } from '../parts/recovery.ts';
import { above } from '../parts/signals.ts';
import { hottestOf } from './checkers/bystanders.ts';
import { ownersOf } from './ring.ts';

const hotDetection = 'Shard CPU >80%, memory >90%, QPS >10x average';
/** By then a hot partition has been split, where somebody splits it. */
const splitByMs = 6500;

/** A celebrity may keep a shard busy, as long as it is alone there. */
export const busyWithOthers: Signal = defineSignal({
  name: 'a busy shard',
  quote: hotDetection,
  fires({ header, observations, endedAt }) {
    const until = header.load?.duration ?? endedAt;
    const busy = observations.find(
      ({ at, metrics }) =>
        at >= splitByMs * 1e6 &&
        at <= until &&
        (metrics.partition_cpu_utilization_percent ?? 0) > 80 &&
        (metrics.partition_slots ?? 0) > 1,
    );
    if (busy === undefined) return undefined;
    const { partition_cpu_utilization_percent: percent, partition_slots: slots } = busy.metrics;
    return { at: busy.at, because: `${busy.node} is ${percent} % busy, and has ${slots} slots` };
  },
});

export const separation: Resolution = {
  quote: 'Separate "Big User" infrastructure',
  about: 'the slot that keeps a shard busy gets it for itself',
  act: changeSettings({ isolatesHotSlots: true }),
  recoveredAt(history, since) {
    const hot = hottestOf(history);
    const isWell = answeredWithin(150);
    return wellAgain((operation) => (operation.key === hot ? undefined : isWell(operation)))(history, since);
  },
};

export const movesAtOnce = above('slots on their way', 'Partition reassignment >1000/min, network saturated', {
  metric: 'rebalancing_operations_in_progress',
  limit: 4,
  what: 'slots are moved at once',
});

export const throttle: Resolution = {
  quote: 'Emergency throttle to 10MB/s per broker',
  about: 'one slot moves at a time',
  act: changeSettings({ concurrentMoves: 1 }),
  recoveredAt: wellAgain(answeredWithin(200)),
};

/** By then the keys of a query have been gathered, where somebody gathers them. */
export const gatheredByMs = 2500;
/** A query that takes longer has waited for the slow shard. */
export const promptQueryMs = 100;

export const scatterGather: Signal = defineSignal({
  name: 'slow queries over several shards',
  quote: 'Query analysis showing scatter-gather patterns',
  fires({ observations }) {
    for (const { at, node, metrics } of observations) {
      const { partition_shards_per_query: shards = 0, cross_shard_query_latency_seconds: took = 0 } = metrics;
      if (at >= gatheredByMs * 1e6 && shards > 1 && took * 1000 > promptQueryMs)
        return { at, because: `a query of ${node} went to ${shards} shards and took ${Math.round(took * 1000)} ms` };
    }
    return undefined;
  },
});

export const gathering: Resolution = {
  quote: 'Denormalize data for common access patterns',
  about: 'the keys that are asked for together are moved onto one shard',
  act: changeSettings({ gathersKeys: true }),
  recoveredAt: wellAgain((operation) =>
    operation.action === 'read' ? answeredWithin(promptQueryMs)(operation) : undefined,
  ),
};

const nodes = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `s${index + 1}`);
const inPercent = (share: number): string => `${Math.round(100 * share)} %`;
const changed = (before: readonly string[], after: readonly string[]): number =>
  after.filter((owner, slot) => owner !== before[slot]).length / after.length;

/** Ten nodes with so many places each on the ring: how much more than its share one has, and how much moves when another one comes. */
function ring(virtualNodes: number): { readonly excess: number; readonly moved: number } {
  const options = { slots: 4096, virtualNodes, mapping: 'ring' } as const;
  const before = ownersOf(nodes(10), options);
  const counts = nodes(10).map((node) => before.filter((owner) => owner === node).length);
  return {
    excess: (10 * Math.max(...counts)) / before.length - 1,
    moved: changed(before, ownersOf(nodes(11), options)),
  };
}

const ringClaim = (id: string, quote: string, points: number): Claim => ({
  id,
  quote,
  measure() {
    const { excess, moved } = ring(points);
    const measured = `with ${points} points a node the fullest of ten has ${inPercent(excess)} more than its share, and an eleventh takes ${inPercent(moved)} of all`;
    return { measured, holds: excess <= 0.35 && moved <= 0.15 };
  },
});

export const mappings: readonly Claim[] = [
  ringClaim('partitioning/ringpop-replica-points', 'replica_points: 100', 100),
  ringClaim('partitioning/pinterest-virtual-nodes', 'Consistent hashing with 512 virtual nodes per physical node', 512),
  {
    id: 'partitioning/pinterest-mapper-code',
    quote: 'class ShardMapper',
    measure() {
      const options = { slots: 4096, virtualNodes: 512, mapping: 'modulo' } as const;
      const moved = changed(ownersOf(nodes(10), options), ownersOf(nodes(11), options));
      const measured = `\`physical_nodes\` is set nowhere, so the class fails as it is printed; with ten nodes, an eleventh moves ${inPercent(moved)} of all shards, and \`virtual_nodes\` changes nothing`;
      return { measured, holds: moved <= 0.15 };
    },
  },
];
