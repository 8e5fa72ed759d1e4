/** The proxy as a target, and its patterns: flapping health checks, cascades under overload, costly handshakes, one proxy for all. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { masking } from '../../../checkers/availability/masking.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineSignal, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule } from '../../../harness/core/model/target.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { askOnce, callCompletion } from '../parts/clients.ts';
import { within } from '../parts/scenario.ts';
import { above, faster, portion } from '../parts/signals.ts';
import { capacity } from './checkers/capacity.ts';
import { deadBackends } from './checkers/dead-backends.ts';
import { ejection } from './checkers/ejection.ts';
import { flapping, flappingOf } from './checkers/flapping.ts';
import {
  addedLatency,
  detectionTime,
  longerIntervals,
  maxFails,
  queuesAndSheds,
  scaling,
  sessionCaching,
} from './patterns/document.ts';
import {
  always,
  backends,
  deadBackend,
  mostAreServed,
  overload,
  overloadInDocker,
  scenario,
  steady,
  unhurried,
} from './patterns/scenarios.ts';
import { mostWaiting, proxyNode } from './proxy.ts';
import { reference } from './settings.ts';

const recovery = { detectionTime: '1-10s', recoveryTime: '1-30s' };

const failingBackends: FaultRule = {
  nemesis: 'dependency',
  options: { role: 'backend', failureRate: 0.2 },
  first: within(1000, 1500),
  lasts: within(1500, 2000),
};

const busyProxy = (quote: string) =>
  faster('proxy-cpu', quote, { metric: 'proxy_busy_milliseconds_total', limit: 900, what: 'ms of work' });

const waitingAt = (metric: string, limit: number) =>
  above('waiting-requests', 'Monitor proxy resource utilization and response times', {
    metric,
    limit,
    what: 'requests waited',
  });
const forProxy = waitingAt('proxy_queue_length', mostWaiting);
const forBackends = waitingAt('proxy_active_connections', backends * reference.mostRequests);
const waitingRequests = defineSignal({
  ...forProxy,
  fires: (history) => forProxy.fires(history) ?? forBackends.fires(history),
});

const healthFlapping = definePattern({
  id: 'proxy/health-flapping',
  title: 'Backend Health Check Flapping',
  card: {
    section: 'M12: Proxy/Load Balancer (P12), Common Failure Patterns, 1',
    symptoms: 'Backends frequently marked as up/down, unstable routing',
    causes: 'Aggressive health check timing, resource contention',
    detection: 'Health check logs showing frequent state changes',
    resolution: 'Increase health check intervals; Add health check grace periods',
    ...recovery,
  },
  resolution: longerIntervals,
  claims: [detectionTime, maxFails],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'one-check-decides',
      about: 'a single check takes a backend out, and a single one takes it in again',
      switches: { rise: 1, fall: 1 },
      expect: ['health-flapping'],
      scenario: {
        ...scenario,
        faults: [
          {
            nemesis: 'dependency',
            options: { role: 'backend', target: 'random', failureRate: 0.4 },
            first: within(500, 1000),
            lasts: within(5000, 5500),
          },
        ],
      },
      inDocker: unhurried(),
      signal: defineSignal({
        name: 'state-changes',
        quote: 'Health check logs showing frequent state changes',
        fires(history) {
          const found = flappingOf(history);
          return found && { at: found.at, because: `${found.backend} changed its state ${found.changes} times` };
        },
      }),
    }),
    defineFlaw({
      name: 'max-fails',
      about:
        "the document's `max_fails=3 fail_timeout=30s`: three failures take a backend out for 30 s, and so all of them at last",
      switches: { maxFails: 3, hasFloor: false },
      expect: ['metastable-failure'],
      scenario: {
        ...scenario,
        faults: [failingBackends],
      },
      inDocker: { ...unhurried(), faults: [{ ...failingBackends, lasts: seconds(4) }], duration: seconds(9) },
      signal: portion('refused-requests', 'Review error rates and failed health checks', {
        ...{ metric: 'proxy_shed_total', of: 'proxy_requests_total', limit: 0.5 },
        what: 'the requests were refused',
      }),
    }),
    defineFlaw({
      name: 'no-checks',
      about: 'nobody asks whether a backend is well: a dead one gets its part of the requests all the time',
      switches: { checks: false },
      expect: ['dead-backend'],
      scenario: deadBackend,
      inDocker: unhurried(),
    }),
  ],
  controls: [
    {
      name: 'check-inter-2000-fall-3-rise-2',
      about: "the document's figures for HAProxy, and a backend that dies",
      scenario: {
        ...scenario,
        rate: 50,
        duration: seconds(22),
        settings: { checkEveryMs: 2000, checkTimeoutMs: 2000, fall: 3, rise: 2 },
        faults: [
          {
            nemesis: 'kill',
            options: { role: 'backend', target: 'random' },
            first: within(2000, 4000),
            lasts: within(10_000, 11_000),
          },
        ],
      },
    },
    {
      name: 'single-failures',
      about: 'checks fail now and then, each by itself: no backend is taken out for that',
      scenario: {
        ...scenario,
        rate: 60,
        duration: seconds(20),
        // Patient enough for a node that stands still, or its checks would fail together.
        settings: { checkEveryMs: 50, checkTimeoutMs: 400 },
        faults: [
          {
            nemesis: 'dependency',
            options: { role: 'backend', failureRate: 0.06 },
            first: within(300, 400),
            lasts: seconds(19),
          },
        ],
        checkers: [
          onlyAsPlanned(unlessTooBusy(flapping({ withinMs: 20_000 }), 50)),
          onlyAsPlanned(unlessTooBusy(masking(0.985))),
          onlyAsPlanned(ejection()),
          ...always,
        ],
      },
    },
    {
      name: 'short-ejections',
      about: 'no checks, and a backend that fails often: three failures within a second take it out for a second',
      scenario: {
        ...scenario,
        rate: 60,
        duration: seconds(10),
        settings: { checks: false, maxFails: 3, failTimeoutMs: 1000, timeoutMs: 1000, algorithm: 'round-robin' },
        faults: [
          { ...failingBackends, options: { role: 'backend', target: 'random', failureRate: 0.2 }, lasts: seconds(8) },
        ],
        checkers: [onlyAsPlanned(unlessTooBusy(ejection(), 20)), ...always],
      },
    },
    {
      name: 'failing-backends',
      about: 'half of all requests fail for a while: few of them are tried again',
      scenario: {
        ...scenario,
        duration: seconds(3),
        faults: [
          {
            ...failingBackends,
            options: { role: 'backend', failureRate: 0.5 },
            first: within(200, 300),
            lasts: seconds(1),
          },
        ],
      },
      inDocker: unhurried(),
    },
    ...(['round-robin', 'two-choices', 'consistent-hash'] as const).map((algorithm) => ({
      name: algorithm,
      about: `another way to choose the backend: ${algorithm}`,
      scenario: { ...deadBackend, settings: { algorithm } },
      inDocker: unhurried({ algorithm }),
    })),
  ],
});

const overloadCascade = definePattern({
  id: 'proxy/overload-cascade',
  title: 'Proxy Overload and Cascading Failures',
  card: {
    section: 'M12: Proxy/Load Balancer (P12), Common Failure Patterns, 2',
    symptoms: 'High latency, connection timeouts, proxy CPU saturation',
    causes: 'Insufficient proxy capacity, backend slowdowns',
    detection: 'Monitor proxy resource utilization and response times',
    resolution: 'Scale proxy instances horizontally; Implement circuit breakers; Add request queuing and load shedding',
    ...recovery,
  },
  resolution: queuesAndSheds,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-shedding',
      about: 'every request is passed on, however many the backends have: all are answered too late',
      switches: { sheds: false },
      expect: ['goodput-collapse', 'metastable-failure'],
      scenario: overload,
      inDocker: overloadInDocker,
      signal: waitingRequests,
    }),
    defineFlaw({
      name: 'no-floor',
      about: 'busy backends fail their checks and are taken out, until none is left',
      switches: { hasFloor: false },
      expect: ['goodput-collapse', 'health-flapping'],
      scenario: overload,
      inDocker: overloadInDocker,
      signal: portion('all-refused', 'Monitor proxy resource utilization and response times', {
        ...{ metric: 'proxy_shed_total', of: 'proxy_requests_total', limit: 0.7 },
        what: 'the requests were refused',
      }),
    }),
  ],
});

const handshakes = definePattern({
  id: 'proxy/tls-handshake',
  title: 'SSL/TLS Performance Issues',
  card: {
    section: 'M12: Proxy/Load Balancer (P12), Common Failure Patterns, 3',
    symptoms: 'High latency for HTTPS requests, CPU spikes',
    causes: 'Inefficient SSL configuration, lack of session reuse',
    detection: 'Monitor TLS handshake times and CPU usage',
    resolution: 'Enable SSL session caching; Use hardware acceleration; Optimize cipher suites',
    ...recovery,
  },
  resolution: sessionCaching,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-session-reuse',
      about: 'every request begins with a whole handshake, which costs so much that there is no time for others',
      switches: { resumesSessions: false },
      expect: ['unavailable'],
      scenario: { ...scenario, checkers: [mostAreServed, crashes()] },
      inDocker: { ...unhurried({ handshakeMs: 170 }), concurrency: 10 },
      signal: busyProxy('Monitor TLS handshake times and CPU usage'),
    }),
  ],
});

const bottleneck = definePattern({
  id: 'proxy/bottleneck',
  title: 'Proxy bottleneck',
  card: {
    section: 'M12: Proxy/Load Balancer (P12), Core Specification',
    symptoms: 'Failure Mode: Proxy bottleneck',
    prevention: 'Requires: ProxyConfig, HealthChecks',
    resolution: 'Recovery: Proxy scaling',
    ...recovery,
  },
  resolution: scaling,
  claims: [addedLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'one-proxy',
      about: 'all requests go through one proxy, which can do less than its backends',
      switches: { scalesOut: false },
      expect: ['unavailable'],
      scenario: {
        ...scenario,
        // Requests come unevenly: one of three proxies would be full for a second now and then.
        nodes: backends + 5,
        settings: { requestMs: 6.5 },
        checkers: [mostAreServed, steady, crashes()],
      },
      inDocker: unhurried({ requestMs: 160 }),
      signal: busyProxy('Proxy bottleneck'),
    }),
  ],
});

export const proxy = defineTarget({
  name: 'proxy',
  kind: 'mechanism',
  label: 'P12',
  worlds: ['sim', 'docker'],
  /** What is left beyond one proxy and its backends are spare proxies. */
  roles(count) {
    const roles: Record<NodeId, string> = { p1: 'proxy', b1: 'backend', b2: 'backend', b3: 'backend', b4: 'backend' };
    for (let proxy = 2; proxy <= count - backends; proxy++) roles[`p${proxy}`] = 'spare';
    return roles;
  },
  defaultNodes: backends + 1,
  clientRole: 'proxy',
  reference,
  node: proxyNode,
  clients: { calls: askOnce({ request: ({ action }, session) => ({ action, session }), completion: callCompletion }) },
  checkers: { flapping, capacity, 'dead-backends': deadBackends },
  patterns: [healthFlapping, overloadCascade, handshakes, bottleneck],
});
