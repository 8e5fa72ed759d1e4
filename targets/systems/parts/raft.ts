/** The patterns shared by Raft-based stores that can serve reads from a member's local state. */

import { seconds } from '#harness/core/model/define';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { killAll } from './crashes.ts';
import { staleValue, weakness } from './define.ts';
import { between, lightLoad, underMixedFaults } from './scenarios.ts';

export const raftPatterns = (
  name: string,
  reads: Pick<Parameters<typeof weakness>[1], 'section' | 'prevention' | 'flaws'>,
): readonly FailurePattern[] => [
  weakness(`${name}/stale-read`, {
    title: 'Stale reads from an isolated member',
    symptoms: `One ${name} member returns old values during a partition, while the others keep accepting writes.`,
    causes:
      'The client chose a read mode in which a member answers from its own state, without contacting the leader or a quorum.',
    detection:
      'Compare the applied Raft index across members, and alert on a member that has lost contact with the leader.',
    scenario: {
      ...lightLoad,
      workload: 'register',
      workloadOptions: { readShare: 0.7, casShare: 0.1 },
      concurrency: 12,
      settle: seconds(3),
      faults: [between(1, 5, 'partition', { shape: 'isolate-random', spare: 'primary' })],
    },
    expect: staleValue,
    ...reads,
  }),
  underMixedFaults(name, {
    invariant: 'registers are linearizable',
    detection:
      'After each leader change, read the keys through every member and compare them with the acknowledged writes.',
    prevention: 'Use the strongest read mode, and treat a write that times out as possibly applied.',
    workload: 'register',
    target: 'primary',
    faultSeconds: 4,
    controls: [killAll()],
  }),
];
