/** The `cached-service` target: Template 2, with the durations and limits that the template specifies. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { breaches } from '#checkers/lib/breaches';
import { admission } from '#checkers/traffic/admission';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/pattern';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { browser } from '../../mechanisms/cache/client.ts';
import { callClient } from '../../mechanisms/parts/clients.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';
import { notesOf } from '../../mechanisms/parts/notes.ts';
import { usual } from '../../mechanisms/parts/scenario.ts';
import { callsBetween } from '../checkers/figures.ts';
import { freshWithoutFaults, latencyTarget } from '../checkers/timing.ts';
import { cachedServiceNode, reference } from './cached-service.ts';
import { claims } from './patterns/claims.ts';
import { asCorrected } from './template.ts';

const templateValue = (name: string): number => numberField(asCorrected, name, 0);

/** Checks that once the breakers have had time to open, almost no queries reach the store until it recovers. */
const storeProtected = onlyAsPlanned(
  unlessTooBusy(
    breaches({
      name: 'left-alone',
      anomaly: 'unprotected-store',
      what: 'store outages',
      cases: (history) =>
        history.faults.map(({ from, until = history.endedAt }) => {
          const { length } = notesOf(history, 'cache: load').filter(({ at }) => at > from + seconds(3) && at < until);
          const breach = `Unprotected store: ${length} queries reached the store more than 3 s into its outage (limit: 10).`;
          return { at: until, breach: length > 10 ? breach : undefined };
        }),
    }),
  ),
);

const outage: Scenario = {
  ...usual,
  workload: 'pages',
  workloadOptions: { pages: 3, crawlerShare: 0.8 },
  rate: 14,
  duration: seconds(38),
  observeEvery: milliseconds(500),
  settings: { windowMs: 2000 },
  faults: [
    { nemesis: 'dependency', options: { role: 'store', latencyMs: 600 }, first: seconds(1.5), lasts: seconds(5.5) },
  ],
  checkers: [
    crashes(),
    storeProtected,
    latencyTarget({
      anomaly: 'stuck-open',
      when: "After the breakers' timeout had passed",
      withinMs: 300,
      atLeast: 0.7,
      calls: (history) => callsBetween(history, seconds(35.5)),
    }),
  ],
};

/**
 * 1/25 of the template's limit, which is all that containers on a small machine can carry. `pitchpole claims` tests the
 * full limit.
 */
const smallLimit = { rate: templateValue('rate') / 25, burst: templateValue('burst') / 25, share: 2 };

const storeOutage = definePattern({
  id: 'cached-service/store-outage',
  title: 'Template 2 during a store outage',
  card: {
    section: 'Mechanism Specifications, Implementation Templates, Template 2: Cached Service',
    symptoms: 'Cache misses become slow or time out, and the store keeps receiving queries throughout its outage.',
    causes:
      'The service has no circuit breaker between the cache and the store, so every miss adds to the queue of a store that is already too slow.',
    detection:
      "Compare the store's query rate with its error rate. A few seconds into an outage, almost no queries should still reach it.",
    prevention:
      'Put a breaker in front of the store. Template 2 opens it at a 50% failure rate, waits 30 s and then allows three trial queries, so expect misses to fail for up to 30 s after the store is back.',
  },
  claims,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-breaker',
      about: 'the circuit breaker is removed, so every miss goes to the overloaded store',
      switches: { hasBreaker: false },
      expect: ['unprotected-store'],
      scenario: outage,
    }),
  ],
  controls: [
    {
      name: 'old-values',
      about: 'a write becomes visible at another front within the CDN and browser TTLs, six minutes in total',
      scenario: {
        ...usual,
        workload: 'register',
        workloadOptions: {
          readShare: 0.96,
          keys: 4,
          operationsPerKey: 100_000,
          staleWithinMs: templateValue('browserMs') + templateValue('edgeMs') + templateValue('ttlMs'),
        },
        rate: 0.4,
        duration: seconds(900),
        observeEvery: seconds(30),
        faults: [],
        checkers: [crashes(), freshWithoutFaults(templateValue('browserMs') + templateValue('edgeMs') + 1000, 0)],
      },
      // All durations are scaled to 1/100.
      inDocker: {
        rate: 30,
        duration: seconds(9),
        observeEvery: usual.observeEvery,
        settings: { browserMs: 600, edgeMs: 3000 },
        checkers: [crashes(), freshWithoutFaults(4600, 0)],
      },
    },
    {
      name: 'flood',
      about: 'under overload, the two fronts together admit no more than the rate and burst allow',
      scenario: {
        ...usual,
        workload: 'calls',
        workloadOptions: { from: 'front' },
        duration: seconds(4),
        settings: smallLimit,
        faults: [],
        checkers: [crashes(), onlyAsPlanned(unlessTooBusy(admission({ ...smallLimit, slack: 10 })))],
      },
    },
  ],
});

export const cachedService = defineTarget({
  name: 'cached-service',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P11 + P9 + P15',
  worlds: ['sim', 'docker'],
  roles: () => ({ f1: 'front', f2: 'front', k1: 'cache', s1: 'store' }),
  defaultNodes: 4,
  clientRole: 'front',
  reference,
  node: cachedServiceNode,
  clients: {
    register: browser((answer) => field(answer, 'value')),
    pages: browser((answer) => answer),
    calls: callClient,
  },
  patterns: [storeOutage],
});
