/** The `stream` target and its failure pattern: state that a crash loses or counts twice. */

import { backlog } from '../../../checkers/availability/backlog.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule, Scenario } from '../../../harness/core/model/target.ts';
import { workInState } from '../parts/background-work.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, usual } from '../parts/scenario.ts';
import { checkpoints, watermarks } from './checkers/timing.ts';
import { windows } from './checkers/windows.ts';
import { reference } from './settings.ts';
import { streamNode } from './stream.ts';
import { measurements } from './workloads/measurements.ts';

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'measurements',
  rate: 150,
  // The last windows are emitted only after the input has been idle for a while.
  settle: seconds(2),
  faults,
  checkers: [crashes()],
});
const restarts = [often('kill', { role: 'processor' }), often('power', { role: 'processor' })];

const restarted: Scenario = { ...scenario(...restarts), checkers: [crashes(), onlyAsPlanned(checkpoints)] };

const faultFree: Scenario = {
  ...scenario(),
  checkers: [crashes(), onlyAsPlanned(watermarks), backlog({ stream_open_windows: 6 })],
};

const stateLoss = definePattern({
  id: 'stream/state-loss',
  title: 'State loss',
  card: {
    section: 'Mechanism Specifications, M19: Stream Processing (P19)',
    symptoms: 'Window totals are too low, too high or never emitted, usually after the processor has restarted.',
    causes:
      "A checkpoint's offsets, windows and timers do not describe the same moment. The sink may also add re-emitted results, or late events may be dropped.",
    detection:
      'Reconcile window totals with the input, and count late events and windows that stay open past the watermark.',
    prevention:
      'Save offsets, windows and timers together at aligned barriers, make the sink replace results by window, and emit corrections for late events.',
    resolution: 'Restart from a consistent checkpoint and reprocess the input from its offsets.',
    detectionTime: '10-60s',
    recoveryTime: '1-10 min',
  },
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
        ...scenario(...restarts, often('reorder', { target: 'all', byMs: 300 })),
        rate: 60,
        settings: { sessionGapMs: 25 },
      },
    },
    {
      name: 'all-faults',
      about: 'sources, processor and sink are killed, lose power, are partitioned and crash during disk writes',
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
      completion: (body, { action }) => ({ type: 'ok', output: action === 'windows' ? field(body, 'windows') : null }),
    }),
  },
  workloads: [measurements],
  checkers: { windows },
  patterns: [stateLoss],
});
