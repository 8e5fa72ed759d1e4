/** Template 2 as a target, with the times and the limits that it names. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { breaches } from '../../../checkers/lib/breaches.ts';
import { admission } from '../../../checkers/traffic/admission.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineTarget, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Scenario } from '../../../harness/core/model/pattern.ts';
import { browser } from '../../mechanisms/cache/client.ts';
import { callClient } from '../../mechanisms/parts/clients.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';
import { notesOf } from '../../mechanisms/parts/notes.ts';
import { usual } from '../../mechanisms/parts/scenario.ts';
import { callsBetween } from '../checkers/figures.ts';
import { freshInCalm, inTime } from '../checkers/promises.ts';
import { cachedServiceNode, reference } from './cached-service.ts';
import { claims } from './patterns/claims.ts';
import { asCorrected } from './template.ts';

const figure = (name: string): number => numberField(asCorrected, name, 0);

/** When the breakers have had the time to open, no query reaches the store until it is well. */
const leftAlone = onlyAsPlanned(
  unlessTooBusy(
    breaches({
      name: 'left-alone',
      anomaly: 'unprotected-store',
      what: 'outages of the store',
      cases: (history) =>
        history.faults.map(({ from, until = history.endedAt }) => {
          const { length } = notesOf(history, 'cache: load').filter(({ at }) => at > from + seconds(3) && at < until);
          const breach = `${length} more queries reached the store when it had answered none in time for 3 s.`;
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
    leftAlone,
    inTime({
      anomaly: 'stuck-open',
      when: 'When the circuits had been open for their time',
      withinMs: 300,
      atLeast: 0.7,
      calls: (history) => callsBetween(history, seconds(35.5)),
    }),
  ],
};

/** A twenty-fifth of the template's: containers on a small machine do not carry the whole. `pitchpole claims` tries that. */
const smallLimit = { rate: figure('rate') / 25, burst: figure('burst') / 25, share: 2 };

const storeOutage = definePattern({
  id: 'cached-service/store-outage',
  title: 'Template 2 while its store is out',
  card: {
    section: 'Implementation Templates, Template 2: Cached Service',
    symptoms: 'Backend latency spikes, cache miss rate increases',
    prevention: 'threshold: 50% timeout: 30s half_open_requests: 3',
  },
  claims,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-breaker',
      about: 'the template without its circuit breaker: every miss goes to a store that cannot answer',
      switches: { hasBreaker: false },
      expect: ['unprotected-store'],
      scenario: outage,
    }),
  ],
  controls: [
    {
      name: 'old-values',
      about:
        'a write reaches the readers of another front after the lifetimes of CDN and browser, six minutes, and no later',
      scenario: {
        ...usual,
        workload: 'register',
        workloadOptions: {
          readShare: 0.96,
          keys: 4,
          operationsPerKey: 100_000,
          staleWithinMs: figure('browserMs') + figure('edgeMs') + figure('ttlMs'),
        },
        rate: 0.4,
        duration: seconds(900),
        observeEvery: seconds(30),
        faults: [],
        checkers: [crashes(), freshInCalm(figure('browserMs') + figure('edgeMs') + 1000, 0)],
      },
      // A hundredth of all times.
      inDocker: {
        rate: 30,
        duration: seconds(9),
        observeEvery: usual.observeEvery,
        settings: { browserMs: 600, edgeMs: 3000 },
        checkers: [crashes(), freshInCalm(4600, 0)],
      },
    },
    {
      name: 'flood',
      about: 'more requests come than burst and rate allow, and the two fronts together admit no more than that',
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
