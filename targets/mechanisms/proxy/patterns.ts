/**
 * The `proxy` target and its patterns: flapping health checks, overload cascades, costly handshakes, a proxy
 * bottleneck and wrong routing.
 */

import { crashes } from '#checkers/availability/crashes';
import type { NodeId } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/proxy/cards';
import { defineFlaw, definePattern, defineSignal, defineTarget } from '../../catalogue/define.ts';
import { workInMetric } from '../parts/background-work.ts';
import { askOnce, callCompletion } from '../parts/clients.ts';
import { above, rateAbove, ratioAbove } from '../parts/signals.ts';
import { capacity } from './checkers/capacity.ts';
import { deadBackends } from './checkers/dead-backends.ts';
import { flapping } from './checkers/flapping.ts';
import { addedLatency, queuesAndSheds, scaling, sessionCaching } from './patterns/claims.ts';
import { healthFlapping } from './patterns/health-flapping.ts';
import { routingRules } from './patterns/routing.ts';
import { backends, mostSucceed, overload, overloadInDocker, relaxed, scenario, steady } from './patterns/scenarios.ts';
import { maxQueued, proxyNode } from './proxy.ts';
import { reference } from './settings.ts';
import { sessionClient, sessions } from './workloads/sessions.ts';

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

const overloadCascade = definePattern({
  ...cards.overloadCascade,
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
  ...cards.handshakes,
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
  ...cards.bottleneck,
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
  clients: {
    calls: askOnce({ request: ({ action }, session) => ({ action, session }), completion: callCompletion }),
    sessions: sessionClient,
  },
  workloads: [sessions],
  checkers: { flapping, capacity, 'dead-backends': deadBackends },
  patterns: [healthFlapping, overloadCascade, handshakes, bottleneck, routingRules],
});
