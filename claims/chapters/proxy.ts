/** M12: Proxy and load balancer. */

import { quantile } from '../../harness/core/measure/series.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Scenario } from '../../harness/core/model/pattern.ts';
import { callsBetween, shareOf } from '../../targets/compositions/checkers/figures.ts';
import { field, numberField } from '../../targets/mechanisms/parts/fields.ts';
import { atMost, compared, grows, rises, shrinks, varying } from '../comparisons.ts';
import { advice, beyond, type Evidence, remarked, rowsOf, untried } from '../evidence.ts';
import { failures, greatest, latency, noted, peak, total } from '../gauges.ts';
import { cures, detects, resolves, shows } from '../patterns.ts';
import { fault, flawed, loaded, type Setup } from '../setups.ts';

export const proxied = (changes: Partial<Scenario> = {}): Setup =>
  loaded('proxy', { workload: 'calls', workloadOptions: { from: 'proxy', to: 'proxy' }, ...changes });

const well = ['with all well', proxied()] as const;
const slowBackends = [
  'with backends that take 60 ms longer',
  { faults: [fault('dependency', { role: 'backend', latencyMs: 60 })] },
] as const;
const changes = noted('backend', 'times that a backend was taken out or in');
const flapping = ['where one check in 200 ms decides', flawed('proxy one-check-decides')] as const;
const handshakes = (evidence: Evidence): Evidence =>
  remarked(evidence, 'A handshake is modelled as 6 ms of work; there is no real TLS.');
const noTls = untried('The reference models a handshake as a fixed time of work, and has no real TLS.');
export const deadBackendIsLeft = shows('proxy no-checks');
export const proxyLatency = untried(
  'What a request costs the proxy of the reference is a setting, on containers too. It takes a real proxy.',
);
export const bottleneck = shows('proxy one-proxy');

export const proxyRows = rowsOf('proxy/', {
  'provides-load-balancing': compared(
    {
      what: 'percent of the requests that the busiest of four backends served',
      of(history) {
        const chosen = history.operations.flatMap(({ completion }) =>
          completion.type === 'ok' ? [field(completion.output, 'backend')] : [],
        );
        return 100 * greatest(history.header.nodes.map((node) => shareOf(chosen, (backend) => backend === node)));
      },
    },
    { 'by least connections, at three quarters of their capacity': proxied({ rate: 300 }) },
    atMost(35),
  ),
  'provides-cross-cutting': untried(
    'The reference only balances: it has no authentication, limit or cache of its own.',
  ),
  'failure-bottleneck overload-cause-capacity': bottleneck,
  'recovery-scaling overload-scale-out scaling-horizontal': resolves('proxy one-proxy'),
  'haproxy-use-git haproxy-use-web haproxy-use-api envoy-sidecars envoy-use-services envoy-use-edge envoy-use-gateway':
    beyond('It says how one company uses its proxies.'),
  'flapping-symptom-state flapping-symptom-routing flapping-cause-timing flapping-grace-period':
    shows('proxy one-check-decides'),
  'flapping-cause-resources': varying(
    changes,
    ['at a quarter of the capacity', proxied({ duration: seconds(5) })],
    ['where checks wait behind more requests than backends can do', { rate: 420 }],
    grows(),
  ),
  'flapping-detection metric-backend-health daily-backends deploy-monitoring': detects('proxy one-check-decides'),
  'flapping-longer-intervals deploy-health-checks': varying(
    changes,
    flapping,
    ['with one a second', { settings: { checkEveryMs: 1000 } }],
    shrinks(),
  ),
  'flapping-better-checks': untried(
    'The document does not say which checks it means; those of the reference are ordinary requests.',
  ),
  'overload-symptom-latency overload-detect-response-time metric-response-time': rises('proxy one-proxy', latency(50)),
  'overload-symptom-timeouts': rises('proxy no-shedding', {
    what: 'calls that timed out',
    of: ({ operations }) => operations.filter(({ completion }) => completion.type === 'info').length,
  }),
  'overload-symptom-cpu overload-detect-resources daily-resources metric-cpu': detects('proxy one-proxy'),
  'overload-cause-backends metric-connections': varying(peak('proxy_active_connections'), well, slowBackends, grows()),
  'metric-error-rate daily-errors': varying(failures(), well, slowBackends, grows()),
  'metric-backend-response-time': varying(
    {
      what: 'median time of the backends in ms, as the proxy sees it',
      of: (history) =>
        quantile(
          callsBetween(history, seconds(1)).flatMap(({ completion }) =>
            completion.type === 'ok' ? [numberField(completion.output, 'tookMs', 0)] : [],
          ),
          0.5,
        ) ?? Number.NaN,
    },
    well,
    slowBackends,
    grows(),
  ),
  'metric-request-rate': varying(
    total('proxy_requests_total'),
    well,
    ['in an overload', { faults: [fault('overload', { factor: 5 })] }],
    grows(),
  ),
  'overload-circuit-breakers': untried(
    'The proxy of the reference ejects backends and sheds load, and has no circuit breaker.',
  ),
  'overload-queueing overload-shedding': shows('proxy no-shedding'),
  'tls-symptom-latency': handshakes(rises('proxy no-session-reuse', latency(50))),
  'tls-symptom-cpu tls-detect-cpu': handshakes(detects('proxy no-session-reuse')),
  'tls-cause-no-reuse': handshakes(shows('proxy no-session-reuse')),
  'tls-session-cache': handshakes(resolves('proxy no-session-reuse')),
  'scaling-vertical': handshakes(cures('proxy no-session-reuse', 'with four processors', { workers: 4 })),
  'tls-cause-configuration tls-detect-handshake-time tls-hardware tls-ciphers metric-handshake-time daily-certificates':
    noTls,
  'deploy-algorithm': varying(
    latency(90),
    [
      'by round robin, with one slow backend',
      proxied({
        settings: { algorithm: 'round-robin', checks: false },
        faults: [fault('dependency', { target: 'b4', latencyMs: 50 }, 0.5)],
      }),
    ],
    ['by least connections', { settings: { algorithm: 'least-connections' } }],
    shrinks(),
  ),
  'deploy-tls deploy-test-failover': advice,
  'daily-connection-reuse scaling-http2 scaling-pooling scaling-keepalive': untried(
    'The reference speaks to its backends in messages, and has neither HTTP nor connections to keep.',
  ),
  'scaling-geographic': untried('The reference has no regions.'),
  'requires-health-checks': deadBackendIsLeft,
  'added-latency': proxyLatency,
});
