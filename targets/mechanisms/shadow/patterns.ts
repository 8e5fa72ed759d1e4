/** The `shadow` target and its pattern: a shadow that affects production, or differences that are misreported. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { deadline } from '#checkers/traffic/deadline';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import type { JsonObject } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/shadow/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { workInMetric } from '../parts/background-work.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, powerOnSlowDisk, usual, within } from '../parts/scenario.ts';
import { comparison } from './checkers/comparison.ts';
import { copies } from './checkers/copies.ts';
import { mirroring } from './checkers/mirroring.ts';
import { honestComparisons, needsProduction } from './checkers/needs.ts';
import { everyDivergenceReported, onlyRealDivergences, productionResponses } from './checkers/report.ts';
import {
  everythingDiffers,
  foreignWrites,
  noRisk,
  slowProduction,
  switchedOff,
  twofold,
  unreportedErrors,
} from './patterns/claims.ts';
import { reference, shadowNode } from './shadow.ts';
import { uniqueWrites } from './workloads/unique-writes.ts';

const killedShadow = { ...often('kill', { role: 'shadow', target: 'all' }), first: within(3200, 4000) };

const always = [comparison(), honestComparisons, needsProduction, crashes()];

const scenario: Scenario = {
  ...usual,
  workload: 'register',
  leastSuccess: 0.1,
  // The shadow is slowed down and killed, while production stays healthy.
  faults: [often('dependency', { role: 'shadow', latencyMs: 600 }), killedShadow],
  checkers: [...always, deadline({ withinMs: 100, slackMs: 300 })],
};

/** The shadow must be slower still, because production is slow too on a busy host. */
const inDocker: Partial<Scenario> = {
  settings: { timeoutMs: 2000 },
  duration: seconds(7),
  faults: [
    {
      nemesis: 'dependency',
      options: { role: 'shadow', latencyMs: 2500 },
      first: within(300, 1000),
      lasts: within(500, 900),
    },
    { ...killedShadow, first: within(4500, 5000) },
  ],
  checkers: [comparison(), unlessTooBusy(deadline({ withinMs: 100, slackMs: 1200 }), 500), crashes()],
};

const phase = (lastsMs: number, nemesis: string, options: JsonObject): FaultRule => ({
  nemesis,
  options,
  first: within(500, 700),
  lasts: milliseconds(lastsMs),
});
const slowed = (role: string, latencyMs: number, lastsMs: number): FaultRule =>
  phase(lastsMs, 'dependency', { role, latencyMs });
const mirrored = (copiedShare: number, lastsMs: number): FaultRule =>
  phase(lastsMs, 'operator', { role: 'mirror', command: { change: { copiedShare } }, undo: {} });

/** A healthy shadow stays well below the limit on copies even at the slowest, and a hanging one reaches it well before the timeout. */
const audited: Scenario = {
  ...scenario,
  workload: 'unique-writes',
  rate: 40,
  duration: seconds(17.5),
  // The shadow must have stored its last copy before its keys are read.
  settle: seconds(2.5),
  observeEvery: seconds(1),
  settings: { timeoutMs: 1200, copies: 20 },
  faults: [
    {
      sequence: [
        slowed('production', 50, 1000),
        slowed('shadow', 700, 1500),
        slowed('shadow', 1500, 4000),
        mirrored(0.2, 3000),
        mirrored(0, 800),
        slowed('production', 1500, 600),
        slowed('shadow', 50, 1000),
      ],
    },
  ],
  checkers: [mirroring, onlyRealDivergences, everyDivergenceReported, productionResponses, needsProduction, crashes()],
};

const atProduction = { role: 'production', target: 'all' } as const;

/** A sync goes on after its process is killed. It is so slow that production restarts, and the power fails, before it ends. */
const interruptedRecovery: Scenario = {
  ...scenario,
  concurrency: 30,
  duration: seconds(6),
  rate: 50,
  workloadOptions: { readShare: 0.7 },
  faults: [
    { nemesis: 'disk-slow', options: { ...atProduction, byMs: 300 }, lasts: seconds(6) },
    {
      every: 0,
      times: 4,
      of: {
        sequence: [
          { nemesis: 'kill', options: atProduction, first: within(1000, 1200), lasts: within(5, 20) },
          { nemesis: 'power', options: atProduction, first: within(80, 140), lasts: within(5, 20) },
        ],
      },
    },
  ],
  checkers: [needsProduction, crashes()],
};

const divergence = definePattern({
  ...cards.divergence,
  resolution: switchedOff,
  claims: [noRisk, twofold],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'waits-for-the-shadow',
      about: 'the mirror waits for the shadow before it replies, so a slow shadow slows down production',
      switches: { isAsynchronous: false },
      expect: ['late-answer'],
      scenario,
      inDocker,
      signal: slowProduction,
    }),
    defineFlaw({
      name: 'shared-store',
      about: 'the shadow writes to the production store, shortly after the original write',
      switches: { isFenced: false },
      expect: ['nonlinearizable', 'stale-read'],
      scenario,
      inDocker,
      signal: foreignWrites,
    }),
    defineFlaw({
      name: 'compares-clocks',
      about: 'responses are compared including timestamps and node names, so all of them differ',
      switches: { isNormalised: false },
      expect: ['false-divergence'],
      scenario,
      inDocker,
      signal: everythingDiffers,
    }),
    defineFlaw({
      name: 'drops-errors',
      about: 'requests that fail in the shadow are not compared, which hides the worst bugs of the new version',
      switches: { comparesErrors: false },
      expect: ['missed-divergence'],
      scenario,
      inDocker,
      signal: unreportedErrors,
    }),
  ],
  controls: [
    {
      name: 'hanging-shadow',
      about: 'the shadow hangs for seconds; it gets a limited number of copies, and production is unaffected',
      scenario: {
        ...scenario,
        settings: { copies: 5 },
        faults: [
          {
            nemesis: 'dependency',
            options: { role: 'shadow', latencyMs: 5000 },
            first: within(1500, 2000),
            lasts: within(2000, 2500),
          },
        ],
        checkers: [copies(), comparison(), unlessTooBusy(deadline({ withinMs: 100, slackMs: 1200 }), 500), crashes()],
      },
    },
    {
      name: 'ill-production',
      about: 'production loses power and requests are duplicated; no acknowledged write may be lost or repeated',
      scenario: {
        ...scenario,
        faults: [
          often('power', { role: 'production', target: 'all' }),
          often('duplicate', { target: 'all', share: 0.3 }, within(1000, 2000)),
        ],
        checkers: always,
      },
    },
    {
      name: 'audited-writes',
      about:
        "either version is slow or hangs, and mirroring is turned down; the shadow's keys and the report must match the writes",
      scenario: audited,
    },
    {
      name: 'power-during-recovery',
      about: 'production is killed with unsynced writes and loses power while it recovers; no read may have seen them',
      scenario: interruptedRecovery,
      // A container cannot restart within one sync.
      inDocker: { faults: powerOnSlowDisk(50, 'production') },
    },
  ],
});

export const shadow = defineTarget({
  name: 'shadow',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P20',
  worlds: ['sim', 'docker'],
  roles: () => ({ m1: 'mirror', v1: 'production', v2: 'shadow' }),
  defaultNodes: 3,
  clientRole: 'mirror',
  reference,
  node: shadowNode,
  backgroundWork: [workInMetric('comparison with the shadow', 'shadow_compared_total')],
  clients: {
    register: askOnce({
      completion(body) {
        const answer = field(body, 'answer');
        if (field(body, 'outcome') !== 'ok') return { type: 'info', error: String(field(body, 'outcome')) };
        if (field(answer, 'swapped') === false) return { type: 'fail', error: 'precondition' };
        return { type: 'ok', output: field(answer, 'value') };
      },
    }),
    'unique-writes': askOnce({
      completion: (body) =>
        field(body, 'outcome') === 'ok'
          ? { type: 'ok', output: field(body, 'answer') }
          : { type: 'info', error: String(field(body, 'outcome')) },
    }),
  },
  workloads: [uniqueWrites],
  checkers: { comparison, copies },
  patterns: [divergence],
});
