/** The patterns shared by Raft-based stores that can serve reads from a member's local state. */
import { seconds } from '../../../harness/core/model/define.ts';
import type { FailurePattern } from '../../../harness/core/model/target.ts';
import { staleValue, weakness } from './define.ts';
import { between, lightLoad, underMixedFaults } from './scenarios.ts';

export const raftPatterns = (
  name: string,
  reads: Pick<Parameters<typeof weakness>[1], 'section' | 'prevention' | 'flaws'>,
): readonly FailurePattern[] => [
  weakness(`${name}/stale-read`, {
    title: 'Stale reads from an isolated member',
    symptoms: 'A member that is cut off returns old values',
    causes: 'It answers from its own state, without asking a quorum',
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
    workload: 'register',
    target: 'primary',
    faultSeconds: 4,
  }),
];
