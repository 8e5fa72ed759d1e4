/** The built-in mechanisms and compositions, by name. To add one, create its folder and add a line here. */
import { compositions } from './compositions/index.ts';
import { batch } from './mechanisms/batch/patterns.ts';
import { bulkhead } from './mechanisms/bulkhead/patterns.ts';
import { cache } from './mechanisms/cache/patterns.ts';
import { circuitBreaker } from './mechanisms/circuit-breaker/patterns.ts';
import { consensus } from './mechanisms/consensus/patterns.ts';
import { events } from './mechanisms/events/patterns.ts';
import { fanOut } from './mechanisms/fan-out/patterns.ts';
import { index } from './mechanisms/index/patterns.ts';
import { lock } from './mechanisms/lock/patterns.ts';
import { log } from './mechanisms/log/patterns.ts';
import { partitioning } from './mechanisms/partitioning/patterns.ts';
import { proxy } from './mechanisms/proxy/patterns.ts';
import { quorum } from './mechanisms/quorum/patterns.ts';
import { rateLimit } from './mechanisms/rate-limit/patterns.ts';
import { replicatedLock } from './mechanisms/replicated-lock/patterns.ts';
import { replication } from './mechanisms/replication/patterns.ts';
import { retry } from './mechanisms/retry/patterns.ts';
import { sampling } from './mechanisms/sampling/patterns.ts';
import { shadow } from './mechanisms/shadow/patterns.ts';
import { snapshot } from './mechanisms/snapshot/patterns.ts';
import { stream } from './mechanisms/stream/patterns.ts';

export const targets = {
  consensus,
  'circuit-breaker': circuitBreaker,
  lock,
  'replicated-lock': replicatedLock,
  log,
  replication,
  quorum,
  retry,
  bulkhead,
  'rate-limit': rateLimit,
  cache,
  proxy,
  sampling,
  shadow,
  index,
  snapshot,
  partitioning,
  batch,
  events,
  stream,
  'fan-out': fanOut,
  ...compositions,
} as const;
