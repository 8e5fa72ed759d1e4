/** Health checks that remove backends too eagerly or too late. */
import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { masking } from '#checkers/availability/masking';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { FaultRule } from '#harness/core/model/target';
import { defineFlaw, definePattern, defineSignal } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/proxy/cards';
import { within } from '../../parts/scenario.ts';
import { ratioAbove } from '../../parts/signals.ts';
import { ejection } from '../checkers/ejection.ts';
import { flapping, flappingOf } from '../checkers/flapping.ts';
import { detectionTime, longerIntervals, maxFails } from './claims.ts';
import { always, deadBackend, relaxed, scenario, totalOutages } from './scenarios.ts';

const failingBackends: FaultRule = {
  nemesis: 'dependency',
  options: { role: 'backend', failureRate: 0.2 },
  first: within(1000, 1500),
  lasts: within(1500, 2000),
};

export const healthFlapping = definePattern({
  ...cards.healthFlapping,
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
      scenario: { ...deadBackend, rate: 50, settings: { algorithm } },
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
