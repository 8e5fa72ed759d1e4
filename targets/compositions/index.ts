/**
 * The systems that the specification composes from mechanisms: five valid compositions, three invalid ones, two
 * templates and the cascade.
 */
import { cachedService } from './cached-service/patterns.ts';
import { cascade } from './cascade/patterns.ts';
import { configStore } from './config-store/patterns.ts';
import { lockedEvents } from './locked-events/patterns.ts';
import { lockedShards } from './locked-shards/patterns.ts';
import { multiTenant } from './multi-tenant/patterns.ts';
import { recoverableStream } from './recoverable-stream/patterns.ts';
import { replicatedPartition } from './replicated-partition/patterns.ts';
import { resilientCache } from './resilient-cache/patterns.ts';
import { shardedStore } from './sharded-store/patterns.ts';
import { syncShards } from './sync-shards/patterns.ts';

export const compositions = {
  'sharded-store': shardedStore,
  'config-store': configStore,
  'resilient-cache': resilientCache,
  'recoverable-stream': recoverableStream,
  'multi-tenant': multiTenant,
  'locked-events': lockedEvents,
  'locked-shards': lockedShards,
  'sync-shards': syncShards,
  'replicated-partition': replicatedPartition,
  'cached-service': cachedService,
  cascade,
} as const;
