/** `consensus/split-brain`: bugs that let two leaders act at once. */

import { seconds } from '#harness/core/model/define';
import type { FaultRule } from '#harness/core/model/target';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/consensus/cards';
import { decisionLatency, healing } from './claims.ts';
import { leaseControl, leaseFlaws } from './lease-reads.ts';
import { racesControl } from './races.ts';
import { common, commonInDocker, dockerTimeouts, within } from './scenario.ts';
import { committedTerms, leadersAtOnce, leadersOfOneTerm } from './signals.ts';
import { lateMessagesControl } from './step-by-step.ts';

/** The anomalies that clients eventually observe when there are two leaders. */
const wrongData = ['nonlinearizable', 'stale-read'] as const;

export const splitBrainPattern = definePattern({
  ...cards.splitBrain,
  resolution: healing,
  claims: [decisionLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'vote-not-persisted',
      about: 'the term and vote are not persisted, so restarted nodes elect a second leader in the same term',
      switches: { persistVote: false },
      expect: ['split-brain', ...wrongData],
      scenario: {
        ...common,
        workload: 'register',
        duration: seconds(5),
        faults: [
          {
            nemesis: 'isolate-and-restart',
            options: { downMs: 200 },
            first: within(1200, 1800),
            lasts: within(1800, 2400),
          },
        ],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(6),
        settings: dockerTimeouts,
        faults: [
          {
            nemesis: 'isolate-and-restart',
            options: { downMs: 300 },
            first: within(1200, 1300),
            lasts: within(3500, 3700),
          },
        ],
      },
      signal: leadersOfOneTerm,
    }),
    defineFlaw({
      name: 'commit-old-term',
      about:
        'a leader commits entries of earlier terms by counting replicas (Raft paper, figure 8) and appends no no-op',
      switches: { commitOnlyOwnTerm: false },
      expect: wrongData,
      scenario: {
        ...common,
        // Many clients are needed, because most of them are blocked on one of the two isolated leaders.
        concurrency: 40,
        workload: 'register',
        workloadOptions: { keys: 2 },
        duration: seconds(6),
        // Both variants send batches 250 ms apart, which gives the nemesis time to observe each one.
        settings: { batchMs: 250, operationTimeoutMs: 4000 },
        faults: [
          {
            nemesis: 'figure-eight',
            options: { dwellMs: 150, pollMs: 20 },
            first: within(1000, 1500),
            lasts: within(4500, 4800),
          },
        ],
      },
      // On a busy host, each of the four phases takes up to 3 s for its partition and its election.
      inDocker: {
        ...commonInDocker,
        duration: seconds(18),
        settings: { ...dockerTimeouts, batchMs: 1000, operationTimeoutMs: 12_000 },
        faults: [
          {
            nemesis: 'figure-eight',
            options: { pollMs: 20, dwellMs: 200, patienceMs: 6000 },
            first: within(1200, 1300),
            lasts: within(15_000, 15_300),
          },
        ],
      },
      signal: committedTerms,
    }),
    defineFlaw({
      name: 'stale-read',
      about: 'a leader serves reads without confirming its leadership, and does not step down when it loses its quorum',
      switches: { readIndex: false, checkQuorum: false },
      expect: wrongData,
      ...partitionedOnce({ nemesis: 'partition', options: { shape: 'isolate-primary' } }),
      signal: leadersAtOnce,
    }),
    defineFlaw({
      name: 'two-changes-at-once',
      about: 'a membership change starts while another is in progress, so the old and new majorities may not overlap',
      switches: { oneChangeAtATime: false },
      expect: wrongData,
      ...partitionedOnce({ nemesis: 'expel-majority' }),
      signal: leadersAtOnce,
    }),
    defineFlaw({
      name: 'half-is-enough',
      about: 'half of the nodes, rounded down, count as a quorum, so both sides of a partition keep committing',
      switches: { quorum: 'half' },
      expect: ['split-brain', ...wrongData],
      ...partitionedOnce({ nemesis: 'partition', options: { shape: 'isolate-primary', companions: 1 } }),
      signal: leadersAtOnce,
    }),
    ...leaseFlaws,
  ],
  controls: [racesControl, leaseControl, lateMessagesControl],
});

/** One partition, long enough for each side to have its own leader and clients. */
function partitionedOnce(fault: Pick<FaultRule, 'nemesis' | 'options'>) {
  return {
    scenario: {
      ...common,
      workload: 'register',
      workloadOptions: { keys: 2 },
      duration: seconds(5),
      faults: [{ ...fault, first: within(1000, 1500), lasts: within(2000, 2500) }],
    },
    inDocker: {
      ...commonInDocker,
      duration: seconds(6),
      settings: dockerTimeouts,
      faults: [{ ...fault, first: within(1200, 1300), lasts: within(3500, 3700) }],
    },
  };
}
