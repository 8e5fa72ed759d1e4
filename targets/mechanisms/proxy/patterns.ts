/**
 * The `proxy` target and its patterns: flapping health checks, overload cascades, costly handshakes and a proxy
 * bottleneck.
 */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { masking } from '../../../checkers/availability/masking.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineSignal, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule } from '../../../harness/core/model/target.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { workInMetric } from '../parts/background-work.ts';
import { askOnce, callCompletion } from '../parts/clients.ts';
import { within } from '../parts/scenario.ts';
import { above, rateAbove, ratioAbove } from '../parts/signals.ts';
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
} from './patterns/claims.ts';
import {
  always,
  backends,
  deadBackend,
  mostSucceed,
  overload,
  overloadInDocker,
  relaxed,
  scenario,
  steady,
  totalOutages,
} from './patterns/scenarios.ts';
import { maxQueued, proxyNode } from './proxy.ts';
import { reference } from './settings.ts';

const recovery = { detectionTime: '1-10s', recoveryTime: '1-30s' };

const failingBackends: FaultRule = {
  nemesis: 'dependency',
  options: { role: 'backend', failureRate: 0.2 },
  first: within(1000, 1500),
  lasts: within(1500, 2000),
};

const busyProxy = (quote: string) =>
  rateAbove('proxy-cpu', quote, { metric: 'proxy_busy_milliseconds_total', limit: 900, what: 'ms of work' });

const waitingAt = (metric: string, limit: number) =>
  above('waiting-requests', 'The proxy queues or rejects many requests', {
    metric,
    limit,
    what: 'requests waited',
  });
const forProxy = waitingAt('proxy_queue_length', maxQueued);
const forBackends = waitingAt('proxy_active_connections', backends * reference.mostRequests);
const waitingRequests = defineSignal({
  ...forProxy,
  fires: (history) => forProxy.fires(history) ?? forBackends.fires(history),
});

const healthFlapping = definePattern({
  id: 'proxy/health-flapping',
  title: 'Backend Health Check Flapping',
  card: {
    section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Common Failure Patterns, 1',
    symptoms:
      'Backends keep entering and leaving the pool, or the proxy rejects requests long after a brief error burst. Without checks, a dead backend keeps getting traffic.',
    causes:
      "A single check result changes a backend's state, or a few failed requests eject it for 30 s until no backend is left.",
    detection:
      "Count state changes per backend, and compare the proxy's rejections with the backends' own error rates.",
    prevention:
      'Run active health checks, require several consecutive results before changing state, and never eject the whole pool.',
    resolution:
      'Checking less often slows the flapping. It does not bring back backends that were ejected for failed requests.',
    ...recovery,
  },
  resolution: longerIntervals,
  claims: [detectionTime, maxFails],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'one-check-decides',
      about: 'a single check result marks a backend down or up',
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
      inDocker: relaxed(),
      signal: defineSignal({
        name: 'state-changes',
        quote: 'A backend alternates between up and down',
        fires(history) {
          const found = flappingOf(history);
          return found && { at: found.at, because: `${found.backend} changed its state ${found.changes} times` };
        },
      }),
    }),
    defineFlaw({
      name: 'max-fails',
      about:
        "the specification's `max_fails=3 fail_timeout=30s`: three failures eject a backend for 30 s, until all are ejected",
      switches: { maxFails: 3, hasFloor: false },
      expect: ['metastable-failure'],
      scenario: {
        ...scenario,
        faults: [failingBackends],
      },
      inDocker: { ...relaxed(), faults: [{ ...failingBackends, lasts: seconds(4) }], duration: seconds(9) },
      signal: ratioAbove('refused-requests', 'The proxy rejects most requests', {
        metric: 'proxy_shed_total',
        of: 'proxy_requests_total',
        limit: 0.5,
        what: 'all requests were rejected',
      }),
    }),
    defineFlaw({
      name: 'no-checks',
      about: 'there are no health checks, so a dead backend keeps receiving its share of requests',
      switches: { checks: false },
      expect: ['dead-backend'],
      scenario: deadBackend,
      inDocker: relaxed(),
    }),
  ],
  controls: [
    {
      name: 'check-inter-2000-fall-3-rise-2',
      about: "the specification's HAProxy settings, with a backend that is killed",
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
      about: 'isolated check failures must not mark a backend down',
      scenario: {
        ...scenario,
        rate: 60,
        duration: seconds(20),
        // Long enough to outlast a stall, which would otherwise fail several checks in a row.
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
      about: 'without health checks, three failures within a second eject a backend for a second',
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
      about: 'half of all requests fail for a while, and only a few may be retried',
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
      inDocker: relaxed(),
    },
    ...(['round-robin', 'two-choices', 'consistent-hash'] as const).map((algorithm) => ({
      name: algorithm,
      about: `the ${algorithm} load-balancing algorithm`,
      scenario: { ...deadBackend, settings: { algorithm } },
      inDocker: relaxed({ algorithm }),
    })),
    {
      name: 'total-outages',
      about: 'a backend fails every request, is paused and is cut off, and each time it must be marked down',
      scenario: totalOutages,
      inDocker: relaxed({ algorithm: 'round-robin' }),
    },
  ],
});

const overloadCascade = definePattern({
  id: 'proxy/overload-cascade',
  title: 'Proxy Overload and Cascading Failures',
  card: {
    section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Common Failure Patterns, 2',
    symptoms:
      'Under overload, backends are fully busy but almost no request succeeds in time, and this can continue after the surge.',
    causes:
      'The proxy forwards more than the backends can handle, so they work on requests that have already timed out. Busy backends also fail health checks, which moves their load to the rest.',
    detection:
      'Watch goodput rather than throughput, together with requests in flight per backend and the number of healthy backends.',
    prevention:
      'Limit concurrent requests per backend and reject the excess early. If most backends appear down, keep using all of them.',
    resolution: 'Turn on load shedding and return the ejected backends to the pool.',
    ...recovery,
  },
  resolution: queuesAndSheds,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-shedding',
      about: 'every request is forwarded regardless of backend load, so all responses arrive too late',
      switches: { sheds: false },
      expect: ['goodput-collapse', 'metastable-failure'],
      scenario: overload,
      inDocker: overloadInDocker,
      signal: waitingRequests,
    }),
    defineFlaw({
      name: 'no-floor',
      about: 'busy backends fail their health checks and are removed until none is left',
      switches: { hasFloor: false },
      expect: ['goodput-collapse', 'health-flapping'],
      scenario: overload,
      inDocker: overloadInDocker,
      signal: ratioAbove('all-refused', 'The proxy queues or rejects many requests', {
        metric: 'proxy_shed_total',
        of: 'proxy_requests_total',
        limit: 0.7,
        what: 'all requests were rejected',
      }),
    }),
  ],
});

const handshakes = definePattern({
  id: 'proxy/tls-handshake',
  title: 'SSL/TLS Performance Issues',
  card: {
    section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Common Failure Patterns, 3',
    symptoms: "The proxy's CPU is saturated and requests are slow or rejected, while the backends are nearly idle.",
    causes:
      'Clients do not resume TLS sessions, so each request pays for a full handshake. The test models a handshake as a fixed CPU cost.',
    detection: "Track the proxy's CPU usage and the ratio of full handshakes to requests.",
    prevention: 'Keep connections alive and support session resumption.',
    resolution: 'Turn on session resumption at the proxy.',
    ...recovery,
  },
  resolution: sessionCaching,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-session-reuse',
      about: 'every request needs a full handshake, which saturates the proxy',
      switches: { resumesSessions: false },
      expect: ['unavailable'],
      scenario: { ...scenario, checkers: [mostSucceed, crashes()] },
      inDocker: { ...relaxed({ handshakeMs: 170 }), concurrency: 10 },
      signal: busyProxy("Handshakes use up the proxy's CPU"),
    }),
  ],
});

const bottleneck = definePattern({
  id: 'proxy/bottleneck',
  title: 'Proxy bottleneck',
  card: {
    section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Core Specification',
    symptoms: 'Throughput stops growing when backends are added, and requests queue or are rejected at the proxy.',
    causes: 'All traffic passes through one proxy, which has less capacity than the backends behind it.',
    detection: "Compare the proxy's CPU usage and queue length with those of the backends.",
    prevention: 'Run enough proxies for the peak load, and spread client sessions over them.',
    resolution: 'Add proxies and move a share of the sessions to them.',
    ...recovery,
  },
  resolution: scaling,
  claims: [addedLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'one-proxy',
      about: 'all requests go through one proxy, which has less capacity than its backends',
      switches: { scalesOut: false },
      expect: ['unavailable'],
      scenario: {
        ...scenario,
        // Arrivals are uneven, so one of only three proxies would occasionally saturate for a second.
        nodes: backends + 5,
        settings: { requestMs: 6.5 },
        checkers: [mostSucceed, steady, crashes()],
      },
      inDocker: relaxed({ requestMs: 160 }),
      signal: busyProxy("The proxy's CPU is saturated"),
    }),
  ],
});

export const proxy = defineTarget({
  name: 'proxy',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P12',
  worlds: ['sim', 'docker'],
  /** One proxy and four backends. Any further nodes are spare proxies. */
  roles(count) {
    const roles: Record<NodeId, string> = { p1: 'proxy', b1: 'backend', b2: 'backend', b3: 'backend', b4: 'backend' };
    for (let proxy = 2; proxy <= count - backends; proxy++) roles[`p${proxy}`] = 'spare';
    return roles;
  },
  defaultNodes: backends + 1,
  clientRole: 'proxy',
  reference,
  node: proxyNode,
  backgroundWork: [
    workInMetric('health checking', 'proxy_health_checks_total'),
    workInMetric('backend traffic', 'proxy_backend_served_total'),
  ],
  clients: { calls: askOnce({ request: ({ action }, session) => ({ action, session }), completion: callCompletion }) },
  checkers: { flapping, capacity, 'dead-backends': deadBackends },
  patterns: [healthFlapping, overloadCascade, handshakes, bottleneck],
});
