/** Bugs that the suite once missed, or found only by white-box rules. They show that the checks added since can fail. */
import type { BugSet } from './bug.ts';
import { batch } from './closed-gaps/batch.ts';
import { bulkhead } from './closed-gaps/bulkhead.ts';
import { cache } from './closed-gaps/cache.ts';
import { circuitBreaker } from './closed-gaps/circuit-breaker.ts';
import { consensus } from './closed-gaps/consensus.ts';
import { events } from './closed-gaps/events.ts';
import { fanOut } from './closed-gaps/fan-out.ts';
import { index } from './closed-gaps/index.ts';
import { lock } from './closed-gaps/lock.ts';
import { log } from './closed-gaps/log.ts';
import { partitioning } from './closed-gaps/partitioning.ts';
import { proxy } from './closed-gaps/proxy.ts';
import { quorum } from './closed-gaps/quorum.ts';
import { rateLimit } from './closed-gaps/rate-limit.ts';
import { replication } from './closed-gaps/replication.ts';
import { retry } from './closed-gaps/retry.ts';
import { sampling } from './closed-gaps/sampling.ts';
import { shadow } from './closed-gaps/shadow.ts';
import { snapshot } from './closed-gaps/snapshot.ts';
import { stream } from './closed-gaps/stream.ts';

export const closedGaps: BugSet = {
  batch,
  bulkhead,
  cache,
  'circuit-breaker': circuitBreaker,
  consensus,
  events,
  'fan-out': fanOut,
  index,
  lock,
  log,
  partitioning,
  proxy,
  quorum,
  'rate-limit': rateLimit,
  replication,
  retry,
  sampling,
  shadow,
  snapshot,
  stream,
};
