/** The cascade, the rules of composition, and the templates. */

import { seconds } from '../../harness/core/model/define.ts';
import { compared } from '../comparisons.ts';
import { advice, rowsOf, untried } from '../evidence.ts';
import { total } from '../gauges.ts';
import { claimed, shows } from '../patterns.ts';
import { type FlawName, fixed, loaded } from '../setups.ts';
import { breakerProtects } from './traffic.ts';

/** Rows for which the pattern has a claim of the same id. */
const own = (name: FlawName, ...ids: readonly string[]) => ids.map((id) => [id, claimed(name, id)] as const);

const chain = 'cascade no-prevention';
const flood = loaded('cached-service', {
  workload: 'calls',
  workloadOptions: { from: 'front' },
  rate: 3600,
  duration: seconds(1),
});

export const compositionRows = [
  own(chain, ...(fixed(chain).pattern.claims ?? []).map(({ id }) => id)),
  rowsOf('cascade/', {
    'split-to-partition-failure': shows(chain),
    'open-circuit-degraded-mode': claimed(chain, 'cascade/open-circuit-degraded'),
    'open-circuit-protects': breakerProtects,
  }),
  own('sharded-store moves-under-faults', 'compositions/valid-partitioning-replication'),
  own('config-store all-faults', 'compositions/valid-consensus-replication'),
  own('resilient-cache no-breaker', 'compositions/valid-cache-breaker'),
  own('recoverable-stream skips-the-damage', 'compositions/valid-stream-snapshot'),
  own('multi-tenant costly-calls', 'compositions/valid-rate-limit-bulkhead'),
  own('locked-events asynchronous', 'compositions/invalid-lock-events'),
  own('locked-shards global-lock', 'compositions/invalid-global-lock-partitioning'),
  own('sync-shards synchronous', 'compositions/invalid-sync-replication-scale'),
  rowsOf('compositions/', { 'valid-rate-limit-bulkhead-use': shows('multi-tenant no-rate-limit') }),
  own('replicated-partition shard-joins', 'templates/partition-whole', 'templates/partition-rebalance'),
  own('replicated-partition as-written', 'templates/partition-lag-target'),
  own(
    'cached-service no-breaker',
    ...['whole', 'breaker-threshold', 'breaker-timeout', 'half-open'].map((line) => `templates/service-${line}`),
  ),
  rowsOf('templates/', {
    'partition-async': shows('replicated-partition as-written'),
    'service-token-bucket service-rate service-burst': compared(
      total('rate_limit_admitted_total'),
      { 'of about 3600 requests in one second': flood },
      { text: 'Asked for: 2000 and 1000, less 5 % at most.', holds: (count) => count >= 2850 && count <= 3010 },
    ),
    'partition-count partition-hash partition-replicas partition-raft partition-election-timeout partition-heartbeat':
      untried('The target replicated-partition is deployed with it; it was not measured by itself.'),
    'service-l1-ttl service-l2-ttl service-l3-ttl': untried(
      'The target cached-service is deployed with it; it was not measured by itself.',
    ),
    'verify-unit-tests verify-integration-tests verify-load-tests verify-chaos-tests verify-performance-tests': advice,
  }),
].flat();
