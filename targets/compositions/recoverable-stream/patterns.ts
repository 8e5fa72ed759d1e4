/** The `recoverable-stream` target. Its pattern: a checkpoint is corrupted while the processor is down. */

import { crashes } from '#checkers/availability/crashes';
import { seconds } from '#harness/core/model/define';
import type { FaultRule } from '#harness/core/model/pattern';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { usual, within } from '../../mechanisms/parts/scenario.ts';
import { windows } from '../../mechanisms/stream/checkers/windows.ts';
import { stream } from '../../mechanisms/stream/patterns.ts';
import { holdsUnderFaults } from '../checkers/figures.ts';
import { recoverableStreamNode, reference } from './recoverable-stream.ts';

const damage: FaultRule = {
  nemesis: 'bit-flip',
  options: { role: 'processor', file: 'snapshot-', unbounded: 'yes', bits: 1 },
  first: within(1500, 2000),
  lasts: within(50, 200),
  gap: within(1000, 1400),
};

const damagedCheckpoint = definePattern({
  id: 'recoverable-stream/damaged-checkpoint',
  title: 'A corrupted checkpoint',
  card: {
    section: 'Mechanism Specifications, Valid Compositions, P19 + P14',
    symptoms:
      'After a stream processor restarts, some window totals are too low, although it has consumed all of its input.',
    causes:
      "One incremental snapshot in the checkpoint chain is corrupt. Recovery skips it and resumes at the newest offset, so that snapshot's events are never processed again.",
    detection:
      'Alert on snapshot checksum errors during recovery, and reconcile window totals with the input after a restart.',
    prevention:
      'Apply each incremental snapshot only to the one that it was based on, and take the offset from the last snapshot that was applied.',
    resolution: 'Restore the last intact checkpoint and replay the input from its offset.',
  },
  claims: [
    holdsUnderFaults(
      'compositions/valid-stream-snapshot',
      'Snapshots let a stream processor recover its state',
      windows(),
    ),
  ],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'skips-the-damage',
      about:
        "recovery skips a corrupted snapshot in the chain, so it resumes at the newest offset without that snapshot's events",
      switches: { deltasOnTheirBase: false },
      expect: ['lost-events'],
      scenario: {
        ...usual,
        workload: 'measurements',
        rate: 60,
        settle: seconds(2),
        // With short windows and a long allowed lateness, most windows exist in only one snapshot and have not reached
        // the sink.
        settings: { windowMs: 100, slideMs: 100, latenessMs: 3000, checkpointEvery: 5 },
        faults: [damage],
        checkers: [crashes()],
      },
      inDocker: {
        duration: seconds(10),
        settle: seconds(4),
        faults: [{ ...damage, first: seconds(3), gap: seconds(6) }],
      },
    }),
  ],
});

export const recoverableStream = defineTarget({
  ...stream,
  name: 'recoverable-stream',
  label: 'P19 + P14',
  reference,
  node: recoverableStreamNode,
  patterns: [damagedCheckpoint],
});
