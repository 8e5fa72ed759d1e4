/** Alerts and remediations for the partitioning patterns. */
import { defineSignal } from '../../catalogue/define.ts';
import type { Resolution, Signal } from '../../catalogue/flaws.ts';
import { answeredWithin, changeSettings, healthyAgain } from '../parts/recovery.ts';
import { above } from '../parts/signals.ts';
import { hottestOf } from './checkers/bystanders.ts';

const hotDetection = 'A shard that holds several slots is more than 80% busy';
/** Time by which the fixed variant has isolated a hot slot. */
const splitByMs = 6500;

/** Fires if a busy shard holds more than one slot. A hot slot may saturate a shard that it has to itself. */
export const overloadedShard: Signal = defineSignal({
  name: 'overloaded shard',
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
    const { partition_cpu_utilization_percent: utilisation, partition_slots: slots } = busy.metrics;
    return { at: busy.at, because: `${busy.node} is ${utilisation}% busy and holds ${slots} slots` };
  },
});

export const isolateHotSlot: Resolution = {
  quote: 'Serve the busiest key from dedicated capacity',
  about: 'move all other slots off the hot shard at once',
  // Each move waits in the hot shard's queue, so moving one slot at a time would take several seconds.
  act: changeSettings({ isolatesHotSlots: true, concurrentMoves: 32 }),
  recoveredAt(history, since) {
    const hot = hottestOf(history);
    const isFast = answeredWithin(150);
    // Few keys share the hot shard, so the default share of 90% can be reached while they are all still slow.
    return healthyAgain((operation) => (operation.key === hot ? undefined : isFast(operation)), 0.98)(history, since);
  },
};

export const concurrentMovesAlert = above('concurrent slot moves', 'Many slots are moving at the same time', {
  metric: 'rebalancing_operations_in_progress',
  limit: 4,
  what: 'slot moves in progress',
});

export const throttle: Resolution = {
  quote: 'Slow down the rebalancing',
  about: 'move one slot at a time',
  act: changeSettings({ concurrentMoves: 1 }),
  recoveredAt: healthyAgain(answeredWithin(200)),
};

/** Time by which the fixed variant has colocated the keys of a query. */
export const colocatedByMs = 2500;
/** A query that takes longer than this has waited for the slow shard. */
export const queryLimitMs = 100;

export const scatterGather: Signal = defineSignal({
  name: 'slow cross-shard queries',
  quote: 'Slow queries touch several shards',
  fires({ observations }) {
    for (const { at, node, metrics } of observations) {
      const { partition_shards_per_query: shards = 0, cross_shard_query_latency_seconds: took = 0 } = metrics;
      if (at >= colocatedByMs * 1e6 && shards > 1 && took * 1000 > queryLimitMs)
        return { at, because: `a query at ${node} touched ${shards} shards and took ${Math.round(took * 1000)} ms` };
    }
    return undefined;
  },
});

export const colocateKeys: Resolution = {
  quote: 'Store data that is read together in one place',
  about: 'move keys that are queried together to one shard',
  act: changeSettings({ gathersKeys: true }),
  recoveredAt: healthyAgain((operation) =>
    operation.action === 'read' ? answeredWithin(queryLimitMs)(operation) : undefined,
  ),
};
