/** The contracts, by mechanism. To add one, write its folder, list it here, and export its function from `api/index.ts`. */

import { definition as batch } from './batch/contract.ts';
import { definition as bulkhead } from './bulkhead/contract.ts';
import { definition as cache } from './cache/contract.ts';
import { definition as circuitBreaker } from './circuit-breaker/contract.ts';
import { definition as consensus } from './consensus/contract.ts';
import { definition as events } from './events/contract.ts';
import { definition as fanOut } from './fan-out/contract.ts';
import { definition as index } from './index/contract.ts';
import { definition as lock } from './lock/contract.ts';
import { definition as log } from './log/contract.ts';
import { definition as partitioning } from './partitioning/contract.ts';
import type { ContractDefinition } from './parts/definition.ts';
import { definition as proxy } from './proxy/contract.ts';
import { definition as quorum } from './quorum/contract.ts';
import { definition as rateLimit } from './rate-limit/contract.ts';
import { definition as replication } from './replication/contract.ts';
import { definition as retry } from './retry/contract.ts';
import { definition as sampling } from './sampling/contract.ts';
import { definition as shadow } from './shadow/contract.ts';
import { definition as snapshot } from './snapshot/contract.ts';
import { definition as stream } from './stream/contract.ts';

const definitions: readonly ContractDefinition<unknown>[] = [
  batch,
  bulkhead,
  cache,
  circuitBreaker,
  consensus,
  events,
  fanOut,
  index,
  lock,
  log,
  partitioning,
  proxy,
  quorum,
  rateLimit,
  replication,
  retry,
  sampling,
  shadow,
  snapshot,
  stream,
];

export const contracts = new Map(definitions.map((definition) => [definition.mechanism, definition]));
