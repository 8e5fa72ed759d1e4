/**
 * The nemeses, workloads and checkers that belong to a single built-in target. They are imported here directly, so that
 * `import 'pitchpole'` can offer them without loading every target. `test/catalogue/conformance.test.ts` checks that this list matches
 * what the targets declare.
 */
import { split } from './compositions/cascade/nemeses/split.ts';
import { tenants } from './compositions/multi-tenant/workloads.ts';
import { wideWrites } from './compositions/sync-shards/workloads.ts';
import { outcomes } from './mechanisms/batch/checkers/outcomes.ts';
import { items } from './mechanisms/batch/workloads/items.ts';
import { poolSize } from './mechanisms/bulkhead/checkers/pool-size.ts';
import { queueLength } from './mechanisms/bulkhead/checkers/queue-length.ts';
import { expiry } from './mechanisms/cache/checkers/expiry.ts';
import { hitRate } from './mechanisms/cache/checkers/hit-rate.ts';
import { stampede } from './mechanisms/cache/checkers/stampede.ts';
import { pages } from './mechanisms/cache/workloads/pages.ts';
import { scriptedCalls } from './mechanisms/circuit-breaker/workloads/scripted-calls.ts';
import { deposeAndRestart } from './mechanisms/consensus/nemeses/depose-and-restart.ts';
import { expelMajority } from './mechanisms/consensus/nemeses/expel-majority.ts';
import { figureEight } from './mechanisms/consensus/nemeses/figure-eight.ts';
import { isolateAndRestart } from './mechanisms/consensus/nemeses/isolate-and-restart.ts';
import { raftRaces } from './mechanisms/consensus/nemeses/raft-races.ts';
import { replaceMembers } from './mechanisms/consensus/nemeses/replace-members.ts';
import { aggregate } from './mechanisms/fan-out/checkers/aggregate.ts';
import { patience } from './mechanisms/fan-out/checkers/patience.ts';
import { queries } from './mechanisms/fan-out/workloads/queries.ts';
import { extremeRows } from './mechanisms/index/workloads/extreme-rows.ts';
import { bystanders } from './mechanisms/partitioning/checkers/bystanders.ts';
import { isolatedFailure } from './mechanisms/partitioning/checkers/isolated-failure.ts';
import { capacity } from './mechanisms/proxy/checkers/capacity.ts';
import { deadBackends } from './mechanisms/proxy/checkers/dead-backends.ts';
import { flapping } from './mechanisms/proxy/checkers/flapping.ts';
import { sessions } from './mechanisms/proxy/workloads/sessions.ts';
import { books } from './mechanisms/rate-limit/checkers/books.ts';
import { shares } from './mechanisms/rate-limit/checkers/shares.ts';
import { requests } from './mechanisms/rate-limit/workloads/requests.ts';
import { volleys } from './mechanisms/rate-limit/workloads/volleys.ts';
import { stagedFailovers } from './mechanisms/replication/nemeses/staged-failovers.ts';
import { answers } from './mechanisms/retry/checkers/answers.ts';
import { effects } from './mechanisms/retry/checkers/effects.ts';
import { backoff, retryLimits } from './mechanisms/retry/checkers/schedule.ts';
import { auditedCalls } from './mechanisms/retry/workloads/audited-calls.ts';
import { estimate } from './mechanisms/sampling/checkers/estimate.ts';
import { sampleSize } from './mechanisms/sampling/checkers/sample-size.ts';
import { events } from './mechanisms/sampling/workloads/events.ts';
import { comparison } from './mechanisms/shadow/checkers/comparison.ts';
import { copies } from './mechanisms/shadow/checkers/copies.ts';
import { uniqueWrites } from './mechanisms/shadow/workloads/unique-writes.ts';
import { unauditedBank } from './mechanisms/snapshot/workloads/unaudited-bank.ts';
import { windows } from './mechanisms/stream/checkers/windows.ts';
import { measurements } from './mechanisms/stream/workloads/measurements.ts';
import { deletions, pairs } from './systems/cassandra/workloads.ts';
import { runningCounts } from './systems/flink/counts.ts';
import { failover } from './systems/postgres/failover.ts';
import { readsAtStandby } from './systems/postgres/workloads.ts';
import { bursts } from './systems/resilience4j/workloads.ts';

export const extensions = [
  {
    name: 'consensus',
    nemeses: [isolateAndRestart, figureEight, deposeAndRestart, expelMajority, raftRaces, replaceMembers],
  },
  { name: 'replication', nemeses: [stagedFailovers] },
  { name: 'retry', workloads: [auditedCalls], checkers: { effects, answers, backoff, 'retry-limits': retryLimits } },
  { name: 'circuit-breaker', workloads: [scriptedCalls] },
  { name: 'bulkhead', checkers: { 'pool-size': poolSize, 'queue-length': queueLength } },
  { name: 'rate-limit', workloads: [requests, volleys], checkers: { books, shares } },
  { name: 'cache', workloads: [pages], checkers: { stampede, expiry, 'hit-rate': hitRate } },
  { name: 'proxy', workloads: [sessions], checkers: { flapping, capacity, 'dead-backends': deadBackends } },
  { name: 'sampling', workloads: [events], checkers: { estimate, 'sample-size': sampleSize } },
  { name: 'shadow', workloads: [uniqueWrites], checkers: { comparison, copies } },
  { name: 'partitioning', checkers: { bystanders, 'isolated-failure': isolatedFailure } },
  { name: 'batch', workloads: [items], checkers: { outcomes } },
  { name: 'index', workloads: [extremeRows] },
  { name: 'snapshot', workloads: [unauditedBank] },
  { name: 'stream', workloads: [measurements], checkers: { windows } },
  { name: 'fan-out', workloads: [queries], checkers: { aggregate, patience } },
  { name: 'recoverable-stream', workloads: [measurements], checkers: { windows } },
  { name: 'cascade', nemeses: [split] },
  { name: 'multi-tenant', workloads: [tenants] },
  { name: 'sync-shards', workloads: [wideWrites] },
  { name: 'postgres', nemeses: [failover], workloads: [readsAtStandby] },
  { name: 'cassandra', workloads: [pairs, deletions] },
  { name: 'flink', workloads: [runningCounts] },
  { name: 'resilience4j', workloads: [bursts] },
] as const;
