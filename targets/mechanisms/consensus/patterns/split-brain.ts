/**
 * `consensus/split-brain`: ways in which a cluster comes to obey two leaders.
 */
import { defineFlaw, definePattern, seconds } from '../../../../harness/core/model/define.ts';
import type { FaultRule } from '../../../../harness/core/model/target.ts';
import { decisionLatency, healing } from './document.ts';
import { leaseControl, leaseFlaws } from './lease-reads.ts';
import { common, commonInDocker, recoveryTimes, slowTimes, within } from './scenario.ts';
import { committedTerms, leadersAtOnce, leadersOfOneTerm } from './signals.ts';
import { lateMessagesControl } from './step-by-step.ts';

/** Whoever is made to lead twice in a term shows it in the data too, sooner or later. */
const wrongData = ['nonlinearizable', 'stale-read'] as const;

export const splitBrainPattern = definePattern({
  id: 'consensus/split-brain',
  title: 'Split-Brain During Network Partitions',
  card: {
    section: 'M5: Consensus (P5), Common Failure Patterns, 1',
    symptoms: 'Multiple leaders, inconsistent state',
    causes: 'Network partitions, asymmetric failures',
    detection: 'Monitor term numbers, track multiple leaders',
    prevention: 'Proper quorum sizing (2f+1 for f failures)',
    resolution: 'Network healing restores single leader',
    ...recoveryTimes,
  },
  resolution: healing,
  claims: [decisionLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'vote-not-persisted',
      about: 'term and vote are kept in memory only: restarted nodes elect a second leader for a term that has one',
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
        settings: slowTimes,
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
        'a leader counts replicas of entries of earlier terms (figure 8 of the Raft paper), and begins its term without one of its own',
      switches: { commitOnlyOwnTerm: false },
      expect: wrongData,
      scenario: {
        ...common,
        // Many clients, since most of them wait most of the time for one of the two leaders that nobody hears.
        concurrency: 40,
        workload: 'register',
        workloadOptions: { keys: 2 },
        duration: seconds(6),
        // Both variants send entries in batches a quarter of a second apart: time enough to see what a batch has done.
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
      inDocker: {
        ...commonInDocker,
        duration: seconds(9),
        settings: { ...slowTimes, batchMs: 500, operationTimeoutMs: 6000 },
        faults: [
          {
            nemesis: 'figure-eight',
            options: { pollMs: 20, dwellMs: 200 },
            first: within(1200, 1300),
            lasts: within(7500, 7800),
          },
        ],
      },
      signal: committedTerms,
    }),
    defineFlaw({
      name: 'stale-read',
      about:
        'a leader answers reads without asking whether it still leads, and does not step down when it hears no majority',
      switches: { readIndex: false, checkQuorum: false },
      expect: wrongData,
      ...cutOnce({ nemesis: 'partition', options: { shape: 'isolate-primary' } }),
      signal: leadersAtOnce,
    }),
    defineFlaw({
      name: 'two-changes-at-once',
      about:
        'a change of members begins while another is under way: the majorities before and after them need not meet any more',
      switches: { oneChangeAtATime: false },
      expect: wrongData,
      ...cutOnce({ nemesis: 'expel-majority' }),
      signal: leadersAtOnce,
    }),
    defineFlaw({
      name: 'half-is-enough',
      about: 'half of the nodes, rounded down, are taken for a majority: both sides of a partition go on',
      switches: { quorum: 'half' },
      expect: ['split-brain', ...wrongData],
      ...cutOnce({ nemesis: 'partition', options: { shape: 'isolate-primary', companions: 1 } }),
      signal: leadersAtOnce,
    }),
    ...leaseFlaws,
  ],
  controls: [leaseControl, lateMessagesControl],
});

/** The cluster is cut in two once, for long enough that each side comes to have a leader and clients of its own. */
function cutOnce(fault: Pick<FaultRule, 'nemesis' | 'options'>) {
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
      settings: slowTimes,
      faults: [{ ...fault, first: within(1200, 1300), lasts: within(3500, 3700) }],
    },
  };
}
