/** Controls that check each call against the backends' request logs, in slow motion, and one for the proxy's own queue. */
import { crashes } from '#checkers/availability/crashes';
import { deadline } from '#checkers/traffic/deadline';
import { needlessRejections } from '#checkers/traffic/needless-rejections';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { Control, FaultRule, Scenario } from '#harness/core/model/target';
import type { VariantSettings } from '#harness/core/model/types';
import { definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/proxy/cards';
import { within } from '../../parts/scenario.ts';
import { degradedRepeatedly } from '../../parts/slow-motion.ts';
import { responses } from '../checkers/logs/responses.ts';
import { routing } from '../checkers/logs/routing.ts';
import { spares } from '../checkers/logs/spares.ts';
import { maxQueued } from '../proxy.ts';
import { backends, scenario } from './scenarios.ts';

const slowMotion = {
  logsRequests: true,
  backendWorkers: 100,
  serviceMs: 1000,
  checkTimeoutMs: 3000,
  checkEveryMs: 6000,
  timeoutMs: 7000,
};
/** Too slow for a health check but not for a request, and too slow for both. */
const [slow, hanging] = [{ latencyMs: 4000 }, { latencyMs: 8000 }];

/** The proxy measures only durations, so it must not notice changes of its wall clock. */
const clockJumps = (everyMs: number): FaultRule => ({
  nemesis: 'clock',
  options: { role: 'proxy' },
  first: within(0, everyMs),
  lasts: within(everyMs / 2, everyMs),
  gap: within(0, everyMs),
});

const logged: Scenario = {
  ...scenario,
  workload: 'sessions',
  workloadOptions: {},
  concurrency: 20,
  // The limits are small, so under a preset's overload most calls are rightly rejected.
  leastSuccess: 0.02,
  settle: seconds(10),
  observeEvery: seconds(20),
};

const routedBy = (name: string, about: string, settings: VariantSettings): Control => ({
  name,
  about,
  scenario: {
    ...logged,
    rate: 1,
    duration: seconds(240),
    settings: { ...slowMotion, mostRequests: 2, ...settings },
    faults: [
      // The first check may be lost while a backend starts, so the second must pass.
      ...['b1', 'b2', 'b3', 'b4'].map((target) =>
        degradedRepeatedly({ role: 'backend', target }, [{ failureRate: 0.5 }, { failureRate: 1 }, slow, hanging], {
          pause: within(10_000, 40_000),
          lasts: within(15_000, 70_000),
        }),
      ),
      clockJumps(30_000),
    ],
    checkers: [responses, routing, crashes()],
  },
});

export const routingRules = definePattern({
  ...cards.routingRules,
  worlds: ['sim'],
  controls: [
    routedBy('least-busy', 'each call goes to the least busy of the healthy backends', {}),
    routedBy('in-turn', 'calls go to the backends in turn, except those that are ejected for failed requests', {
      algorithm: 'round-robin',
      maxFails: 3,
      failTimeoutMs: 20_000,
      mostRequests: 3,
    }),
    routedBy('better-of-two', 'each call goes to the less busy of two random backends', {
      algorithm: 'two-choices',
      mostRequests: 5,
      fall: 4,
    }),
    routedBy('by-session', 'a session stays with its backend for as long as that is available', {
      algorithm: 'consistent-hash',
      rise: 3,
      fall: 2,
      // Calls often wait for the proxy together.
      requestMs: 300,
    }),
    {
      name: 'spare-dies',
      about: 'the sessions of a dead spare move to the other proxies, and return after the cooldown',
      scenario: {
        ...logged,
        nodes: backends + 3,
        rate: 4,
        duration: seconds(70),
        settings: { ...slowMotion, timeoutMs: 3000, requestMs: 20, workers: 5 },
        faults: [
          {
            nemesis: 'kill',
            options: { role: 'spare', target: 'random' },
            first: seconds(2),
            lasts: seconds(2),
            gap: seconds(10),
          },
          degradedRepeatedly({ role: 'backend' }, [slow, { failureRate: 1 }], {
            pause: within(4000, 10_000),
            lasts: seconds(2),
          }),
          clockJumps(10_000),
        ],
        checkers: [responses, spares, crashes()],
      },
    },
    {
      name: 'full-queue',
      about: 'the proxy gets more than twice what it can process, and rejects what does not fit into its queue',
      scenario: {
        ...scenario,
        rate: 250,
        duration: seconds(1.5),
        settle: seconds(2),
        settings: { requestMs: 40, handshakeMs: 0, workers: 4, checks: false, algorithm: 'round-robin' },
        checkers: [
          // A full queue takes 540 ms, and two attempts at most 600 ms.
          onlyAsPlanned(deadline({ withinMs: 1140, slackMs: 500 })),
          onlyAsPlanned(needlessRejections({ capacity: maxQueued + 4, error: 'rejected' })),
          crashes(),
        ],
      },
    },
  ],
});
