/** The `stream` target and its failure pattern: state that a crash loses or counts twice. */

import { backlog } from '#checkers/availability/backlog';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { seconds } from '#harness/core/model/define';
import type { FaultPlan, Scenario } from '#harness/core/model/target';
import { cards } from '#workloads/contracts/stream/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { workInState } from '../parts/background-work.ts';
import { askOnce, listIn } from '../parts/clients.ts';
import { crashLoop, killThenPower, slowDisks } from '../parts/restarts/crash-plans.ts';
import { despiteFaults, slowLinks } from '../parts/restarts/slow-links.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { freshness, monotonicResults, watermarks } from './checkers/results.ts';
import { windows } from './checkers/windows.ts';
import { reference } from './settings.ts';
import { streamNode } from './stream.ts';
import { measurements } from './workloads/measurements.ts';

const scenario = (...faults: readonly FaultPlan[]): Scenario => ({
  ...usual,
  workload: 'measurements',
  rate: 150,
  // The last windows are emitted only after the input has been idle for a while.
  settle: seconds(2),
  faults,
  checkers: [crashes()],
});
const restarts = [often('kill', { role: 'processor' }), often('power', { role: 'processor' })];

const restarted: Scenario = { ...scenario(...restarts), rate: 70 };

const resultCheckers = [crashes(), watermarks, monotonicResults];

/** Clients also read the sink during the load. */
const withReads = (...faults: readonly FaultPlan[]): Scenario => ({
  ...scenario(...faults),
  workloadOptions: { readShare: 0.15 },
  checkers: resultCheckers,
});

const faultFree: Scenario = {
  ...withReads(),
  duration: seconds(4),
  checkers: [...resultCheckers, freshness, served({ medianMs: 20 }), backlog({ stream_open_windows: 6 })],
};

const distantNodes = slowLinks(12);

/** A starting source does not answer, so every restart blocks a few clients until they time out. */
const manyClients = 40;

const stateLoss = definePattern({
  ...cards.stateLoss,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'offset-before-state',
      about: 'the offset is saved more often than the windows, so a crash loses the events in between',
      switches: { savesOffsetWithState: false },
      expect: ['lost-events'],
      scenario: restarted,
    }),
    defineFlaw({
      name: 'state-not-saved',
      about: 'a checkpoint has the offset but not the windows, so they are empty after a crash',
      switches: { savesWindows: false },
      expect: ['lost-events'],
      scenario: restarted,
    }),
    defineFlaw({
      name: 'barriers-not-aligned',
      about:
        'a checkpoint is taken when its barrier arrives from the first source, so it misses events from the others',
      switches: { alignsBarriers: false },
      expect: ['lost-events'],
      // Delay one source, so that the checkpoint is durable before its events arrive.
      scenario: scenario(...restarts, {
        nemesis: 'slow',
        options: { target: 'q2', meanMs: 20, jitterMs: 5 },
        lasts: usual.duration,
      }),
    }),
    defineFlaw({
      name: 'timers-not-saved',
      about:
        'a checkpoint has the windows but not their timers, so a restored window without further events is never emitted',
      switches: { savesTimers: false },
      expect: ['lost-events'],
      // Short windows with a long allowed lateness, so that many are complete but not yet emitted.
      scenario: { ...restarted, settings: { windowMs: 100, slideMs: 100, latenessMs: 800 } },
    }),
    defineFlaw({
      name: 'adds-results-up',
      about: 'the sink adds up results instead of replacing them, so a re-emitted window counts twice',
      switches: { replacesResults: false },
      expect: ['counted-twice'],
      scenario: restarted,
    }),
    defineFlaw({
      name: 'drops-late-events',
      about: 'an event that arrives after its window was emitted is silently dropped',
      switches: { correctsForLateEvents: false },
      expect: ['lost-events'],
      scenario: faultFree,
    }),
  ],
  controls: [
    {
      name: 'sessions',
      about: 'late events merge session windows that were already emitted, while messages are reordered',
      scenario: {
        ...withReads(...restarts, often('reorder', { target: 'all', byMs: 300 })),
        rate: 60,
        settings: { sessionGapMs: 25 },
      },
    },
    {
      name: 'keeps-up',
      about:
        'after an idle period, one source fills its fetches faster than the processor polls, and results stay timely',
      scenario: {
        ...withReads({ nemesis: 'lull', first: within(300, 400), lasts: within(700, 800) }),
        duration: seconds(4),
        workloadOptions: { readShare: 0.15, distribution: 'hot', hotShare: 0.95 },
        settings: { fetch: 2, windowMs: 100, slideMs: 50 },
        varied: { settings: { latenessMs: [400, 700] } },
        checkers: [...resultCheckers, freshness],
      },
    },
    {
      name: 'resumes-from-checkpoint',
      about:
        'over slow links, results are timely soon after a restart, because only the last few barriers are replayed',
      scenario: {
        ...withReads(distantNodes, {
          nemesis: 'kill',
          options: { role: 'processor' },
          first: within(300, 400),
          lasts: within(20, 50),
          gap: within(3600, 3700),
        }),
        rate: 50,
        duration: seconds(7),
        settings: { windowMs: 200, slideMs: 200 },
        checkers: [...resultCheckers, despiteFaults([distantNodes], freshness)],
      },
    },
    {
      name: 'crashes-during-syncs',
      about:
        'every node crashes repeatedly on a slow disk, and windows are so short that no later event repairs a lost result',
      scenario: {
        ...withReads(
          slowDisks(15),
          // Longer than the poll interval, so that a fetch is repeated while its barrier is being synced.
          slowDisks(60, { target: 'q1' }),
          { nemesis: 'redeliver', options: { role: 'processor', withinMs: 300 }, lasts: seconds(60) },
          crashLoop(200, { role: 'source' }),
          crashLoop(250, { role: 'processor' }),
          crashLoop(100, { role: 'sink' }),
          often('kill', {}, within(10, 30)),
        ),
        concurrency: manyClients,
        duration: seconds(3),
        workloadOptions: { readShare: 0.3, boundaryShare: 0.2 },
        settings: { windowMs: 15, slideMs: 15, latenessMs: 30, fetch: 4 },
        varied: { settings: { checkpointEvery: [1, 2] } },
      },
    },
    {
      name: 'crashes-during-recovery',
      about:
        'a source or the sink is killed before a sync, and loses power while it syncs the records that it has recovered',
      scenario: {
        ...scenario(slowDisks(40), killThenPower('q1', 'k1')),
        concurrency: manyClients,
        rate: 100,
        duration: seconds(4),
        settings: { windowMs: 15, slideMs: 15, latenessMs: 30 },
      },
    },
    {
      name: 'all-faults',
      about: 'sources, processor and sink are killed, lose power, are partitioned and crash during disk writes',
      scenario: {
        ...withReads(
          often('kill'),
          often('power'),
          often('partition', { shape: 'random' }),
          often('duplicate', { target: 'all' }),
          often('crash-loop', { role: 'processor', everyMs: 120 }),
        ),
        duration: seconds(4),
        varied: { settings: { slideMs: [500, 200], checkpointEvery: [10, 1] } },
      },
    },
  ],
});

export const stream = defineTarget({
  name: 'stream',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P19',
  worlds: ['sim', 'docker'],
  roles: () => ({ q1: 'source', q2: 'source', p1: 'processor', k1: 'sink' }),
  defaultNodes: 4,
  reference,
  node: streamNode,
  backgroundWork: [workInState('stream processing', 'offset'), workInState('window output', 'windows')],
  clients: {
    measurements: askOnce({
      completion: (body, { action }) => ({ type: 'ok', output: action === 'event' ? null : listIn(body, 'windows') }),
    }),
  },
  workloads: [measurements],
  checkers: { windows },
  patterns: [stateLoss],
});
