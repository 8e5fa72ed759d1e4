/** `quorum/insufficient-replicas`: too few have a write for the next read to find it. */
import { defineFlaw, definePattern } from '../../../../harness/core/model/define.ts';
import { often } from '../../parts/scenario.ts';
import { mishaps, registers } from './scenario.ts';
import { stepByStep } from './step-by-step.ts';

const wrongReads = ['nonlinearizable', 'stale-read'] as const;

export const insufficientReplicas = definePattern({
  id: 'quorum/insufficient-replicas',
  title: 'Insufficient replicas',
  card: {
    section: 'M6: Quorum (P6), Specification',
    symptoms: 'Failure Mode: Insufficient replicas',
    prevention: 'Formula: W + R > N ensures overlap; Requires: VectorClocks, ReadRepair',
    resolution: 'Recovery: Hinted handoff',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-overlap',
      about: 'R + W is not more than N: a read may ask only such as the write did not reach',
      switches: { read: 2, write: 2 },
      expect: wrongReads,
      scenario: { ...registers, faults: [often('partition')] },
    }),
    defineFlaw({
      name: 'no-write-back',
      about:
        'a read answers what it has found, though fewer than W nodes may have it and the next read may not find it',
      switches: { writesBack: false, repairs: false },
      expect: wrongReads,
      // Each node reaches two others: too few to store a write, and for a read enough, now with and now without those that have it.
      scenario: {
        ...registers,
        workloadOptions: { casShare: 0, keys: 1, readShare: 0.7 },
        settings: { ...registers.settings, read: 2, write: 4 },
        faults: [often('partition', { shape: 'majorities-ring' })],
      },
    }),
    defineFlaw({
      name: 'wall-clock-versions',
      about: 'the last writer by the wall clock wins, and clocks are off',
      switches: { countsVersions: false },
      expect: wrongReads,
      // Few keys: what is written in the future stays there for long.
      scenario: {
        ...registers,
        workloadOptions: { casShare: 0, keys: 2 },
        faults: [often('clock', { target: 'minority' })],
      },
    }),
  ],
  controls: [
    stepByStep(registers, { copies: [3, 5] }),
    {
      name: 'one-register',
      about: 'nodes lose their disks, their power and their peers, and every read is still the newest',
      scenario: { ...registers, concurrency: 15, faults: mishaps },
      inDocker: { faults: [often('kill'), often('partition')] },
    },
  ],
});
