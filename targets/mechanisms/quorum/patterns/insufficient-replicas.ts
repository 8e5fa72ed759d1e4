/** `quorum/insufficient-replicas`: a write reaches too few replicas for the next read to find it. */

import { seconds } from '#harness/core/model/define';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/quorum/cards';
import { often } from '../../parts/scenario.ts';
import { bareQuorums } from './bare-quorums.ts';
import { protocolControl } from './protocol-controls.ts';
import { mixedFaults, registers } from './scenario.ts';

const wrongReads = ['nonlinearizable', 'stale-read'] as const;

export const insufficientReplicas = definePattern({
  ...cards.insufficientReplicas,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-overlap',
      about: 'R + W <= N, so a read can miss every replica that has the write',
      switches: { read: 2, write: 2 },
      expect: wrongReads,
      scenario: { ...registers, faults: [often('partition')] },
    }),
    defineFlaw({
      name: 'no-write-back',
      about: 'a read returns a value that fewer than W replicas have, so the next read can miss it',
      switches: { writesBack: false, repairs: false },
      expect: wrongReads,
      // Each node reaches two others. That is too few for a write but enough for a read, which may or may not include a
      // replica with the partial write.
      scenario: {
        ...registers,
        workloadOptions: { casShare: 0, keys: 1, readShare: 0.7 },
        settings: { ...registers.settings, read: 2, write: 4 },
        faults: [often('partition', { shape: 'majorities-ring' })],
      },
    }),
    defineFlaw({
      name: 'wall-clock-versions',
      about: 'last-writer-wins uses wall clocks, and the clocks are skewed',
      switches: { countsVersions: false },
      expect: wrongReads,
      // With few keys, a write with a future timestamp masks many later writes.
      scenario: {
        ...registers,
        workloadOptions: { casShare: 0, keys: 2 },
        faults: [often('clock', { target: 'minority' })],
      },
    }),
  ],
  controls: [
    protocolControl(registers, { copies: [3, 5] }),
    ...bareQuorums,
    {
      name: 'one-register',
      about: 'every read returns the latest write while nodes lose their disks, lose power and are partitioned',
      scenario: { ...registers, concurrency: 15, duration: seconds(3), faults: mixedFaults },
      inDocker: { duration: registers.duration, faults: [often('kill'), often('partition')] },
    },
  ],
});
