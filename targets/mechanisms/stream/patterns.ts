/** Stream processing as a target, and its pattern: state that a crash takes, or makes count twice. */

import { backlog } from '../../../checkers/availability/backlog.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule, Scenario } from '../../../harness/core/model/target.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, usual } from '../parts/scenario.ts';
import { checkpoints, watermarks } from './checkers/timely.ts';
import { windows } from './checkers/windows.ts';
import { reference } from './settings.ts';
import { streamNode } from './stream.ts';
import { measurements } from './workloads/measurements.ts';

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'measurements',
  rate: 150,
  // The last windows are given out when nothing has come for a while.
  settle: seconds(2),
  faults,
  checkers: [crashes()],
});
const restarts = [often('kill', { role: 'processor' }), often('power', { role: 'processor' })];

const restarted: Scenario = { ...scenario(...restarts), checkers: [crashes(), onlyAsPlanned(checkpoints)] };

const flowing: Scenario = {
  ...scenario(),
  checkers: [crashes(), onlyAsPlanned(watermarks), backlog({ stream_open_windows: 6 })],
};

const stateLoss = definePattern({
  id: 'stream/state-loss',
  title: 'State loss',
  card: {
    section: 'M19: Stream Processing (P19), Specification',
    symptoms: 'Failure Mode: State loss',
    resolution: 'Recovery: Checkpoint restore',
    detectionTime: '10-60s',
    recoveryTime: '1-10 min',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'offset-before-state',
      about: 'the offset is saved more often than the windows: after a crash the events between them are gone',
      switches: { savesOffsetWithState: false },
      expect: ['lost-events'],
      scenario: restarted,
    }),
    defineFlaw({
      name: 'state-not-saved',
      about: 'the checkpoint has the offset and not the windows: after a crash they begin empty',
      switches: { savesWindows: false },
      expect: ['lost-events'],
      scenario: restarted,
    }),
    defineFlaw({
      name: 'barriers-not-aligned',
      about: 'a checkpoint is taken when its barrier comes from the first source: it lacks events that lie before it',
      switches: { alignsBarriers: false },
      expect: ['lost-events'],
      // The checkpoint is on the disk before the slower source is heard.
      scenario: scenario(...restarts, {
        nemesis: 'slow',
        options: { target: 'q2', meanMs: 20, jitterMs: 5 },
        lasts: usual.duration,
      }),
    }),
    defineFlaw({
      name: 'timers-not-saved',
      about:
        'a restored processor has its windows and not their timers: one that gets no more events is never given out',
      switches: { savesTimers: false },
      expect: ['lost-events'],
      // Short windows that wait for long: many are complete and not yet given out.
      scenario: { ...restarted, settings: { windowMs: 100, slideMs: 100, latenessMs: 800 } },
    }),
    defineFlaw({
      name: 'adds-results-up',
      about: 'the sink adds what it is given: a window that is given out again counts twice',
      switches: { replacesResults: false },
      expect: ['counted-twice'],
      scenario: restarted,
    }),
    defineFlaw({
      name: 'drops-late-events',
      about: 'an event that comes after its window was given out is dropped without a word',
      switches: { correctsForLateEvents: false },
      expect: ['lost-events'],
      scenario: flowing,
    }),
  ],
  controls: [
    {
      name: 'sessions',
      about:
        'session windows, which late events join after they were given out, with messages that overtake each other',
      scenario: {
        ...scenario(...restarts, often('reorder', { target: 'all', byMs: 300 })),
        rate: 60,
        settings: { sessionGapMs: 25 },
      },
    },
    {
      name: 'all-faults',
      about: 'source, processor and sink killed, without power, cut off, and dying at their disks',
      scenario: {
        ...scenario(
          often('kill'),
          often('power'),
          often('partition', { shape: 'random' }),
          often('duplicate', { target: 'all' }),
          often('crash-loop', { role: 'processor', everyMs: 120 }),
        ),
        duration: seconds(7),
        varied: { settings: { slideMs: [500, 200], checkpointEvery: [10, 1] } },
      },
    },
  ],
});

export const stream = defineTarget({
  name: 'stream',
  kind: 'mechanism',
  label: 'P19',
  worlds: ['sim', 'docker'],
  roles: () => ({ q1: 'source', q2: 'source', p1: 'processor', k1: 'sink' }),
  defaultNodes: 4,
  reference,
  node: streamNode,
  clients: {
    measurements: askOnce({
      completion: (body, { action }) => ({ type: 'ok', output: action === 'windows' ? field(body, 'windows') : null }),
    }),
  },
  workloads: [measurements],
  checkers: { windows },
  patterns: [stateLoss],
});
