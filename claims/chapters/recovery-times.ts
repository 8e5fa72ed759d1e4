/** The table "Failure Recovery Times". A time is read as a limit, and judged only where the document gives the time-outs that lead to it. */

import { seconds } from '../../harness/core/model/define.ts';
import { notesOf } from '../../targets/mechanisms/parts/notes.ts';
import { atMost, compared, onlyTold, type Rule } from '../comparisons.ts';
import { counterexample, rating, remarked, rowsOf, untried } from '../evidence.ts';
import { type Gauge, secondsUntil, untilMessage, untilWell } from '../gauges.ts';
import { claimed, judgedAs, keeps } from '../patterns.ts';
import { changed, fault, fixed, loaded, onlyReads } from '../setups.ts';
import { healsItself, leaderDies } from './consensus.ts';
import { proxied } from './proxy.ts';
import { primaryDies } from './replication.ts';
import { streamRestores } from './storage.ts';

const ourTimeouts = onlyTold(
  'That follows from time-outs of ours; the document gives none from which its figure would.',
);
const byItself: Rule = { text: 'Asked for: that it happens, without an operator.', holds: () => true };

const shardDies = {
  "where a shard's machine dies for good, and a standby has its journal": loaded('sharded-store', {
    rate: 30,
    concurrency: 30,
    workloadOptions: { keys: 10 },
    duration: seconds(6),
    faults: [fault('kill', { target: 'primary' }, 1.5)],
  }),
};
export const standbyTakesOver = compared(untilWell(300), shardDies, byItself);

const cacheRestarts = {
  'where all cache nodes are killed, and started again empty after half a second': loaded('cache', {
    workloadOptions: { ...onlyReads, keys: 20 },
    duration: seconds(4),
    settings: { ttlMs: 60_000 },
    faults: [fault('kill', { role: 'cache', target: 'all' }, 1, 0.5)],
  }),
};
const backendDies = {
  "where a backend dies for good, with the document's `inter 2000 fall 3`": proxied({
    rate: 30,
    duration: seconds(13),
    settings: { algorithm: 'round-robin', checkEveryMs: 2000, checkTimeoutMs: 2000 },
    faults: [fault('kill', { role: 'backend' })],
  }),
};
const failover = { 'where the primary dies for good, with a lease of 300 ms': primaryDies };

export const recoveryRows = rowsOf('tables/recovery-', {
  'partitioning-detection': compared(
    untilHeldDead(),
    {
      'with a probe every 200 ms': loaded('partitioning', {
        rate: 5,
        duration: seconds(5),
        settings: { gossipEveryMs: 200 },
        faults: [fault('kill', { target: 's1' })],
      }),
    },
    ourTimeouts,
  ),
  'partitioning-time': compared(untilWell(300), shardDies, ourTimeouts),
  'partitioning-data-loss': remarked(
    counterexample(
      judgedAs(
        'invalid',
        'linearizable',
        'A shard loses its disk',
        changed(fixed('partitioning moves-under-faults'), {
          rate: 100,
          duration: seconds(3),
          settings: { resizeEveryMs: 0 },
          faults: [fault('wipe', { target: 's1', unbounded: 'yes' }, 2, 0.1)],
        }),
      ),
    ),
    'Partitioning alone keeps one copy. A shard that keeps its disk loses nothing (partitioning/per-partition-strong).',
  ),
  'partitioning-automation': standbyTakesOver,
  'replication-detection': compared(untilMessage('stand', 'a replica stands for election'), failover, ourTimeouts),
  'replication-time': claimed('replication not-fenced', 'replication/failover-time'),
  'replication-data-loss': keeps('replication bounded-loss', 'data-loss'),
  'replication-automation': compared(untilWell(150), failover, byItself),
  'consensus-detection': compared(
    untilMessage('pre-vote', 'a follower stands for election'),
    { "with the document's etcd time-outs": leaderDies },
    atMost(15),
  ),
  'consensus-time consensus-automation': healsItself,
  'consensus-data-loss': keeps('consensus dies-while-writing', 'data-loss'),
  'cache-detection': untried(
    'The fronts of the reference have no failure detector: each request has its own time-out. It takes Redis Cluster with the node time-out of the document.',
  ),
  'cache-time': compared(untilWell(100), cacheRestarts, ourTimeouts),
  'cache-automation': untried(
    'A cache node of the reference is not replaced by anything: it takes a cache with a failover of its own, such as Redis Cluster.',
  ),
  'cache-data-loss': judgedAs(
    'valid',
    'staleness',
    'All cache nodes lose their power while clients write',
    changed(fixed('cache lost-invalidation'), {
      rate: 100,
      faults: [fault('power', { role: 'cache', target: 'all' }, 2, 0.5)],
    }),
  ),
  'proxy-detection': compared(
    secondsUntil('the backend is taken out', (history) => notesOf(history, 'backend').map(({ at }) => at)),
    backendDies,
    atMost(10),
  ),
  'proxy-time proxy-automation': compared(untilWell(200), backendDies, atMost(30)),
  'proxy-data-loss': untried('The backends of the reference keep no data, so a run could not show a loss.'),
  'stream-detection stream-time': untried(
    'Nothing watches the processor of the reference: the run itself starts it again, after a time of its own choice.',
  ),
  'stream-data-loss': streamRestores,
  'stream-automation': rating,
});

function untilHeldDead(): Gauge {
  return secondsUntil('a node holds the shard for dead', ({ observations }) =>
    observations.filter(({ metrics }) => (metrics.gossip_members_dead ?? 0) > 0).map(({ at }) => at),
  );
}
