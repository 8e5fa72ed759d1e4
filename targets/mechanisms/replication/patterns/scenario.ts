/** What the scenarios of replication have in common. */
import { crashes } from '../../../../checkers/availability/crashes.ts';
import { served } from '../../../../checkers/availability/served.ts';
import { splitBrain } from '../../../../checkers/coordination/split-brain.ts';
import { milliseconds, seconds } from '../../../../harness/core/model/define.ts';
import type { Scenario } from '../../../../harness/core/model/target.ts';
import { usual } from '../../parts/scenario.ts';
import { reference } from '../settings.ts';

/** The document's table "Failure Recovery Times", row Replication. */
export const recoveryTimes = { detectionTime: '10-30s', recoveryTime: '30-60s' } as const;

export const common: Omit<Scenario, 'workload'> = {
  ...usual,
  // Longer than clients go on trying.
  settle: milliseconds(1300),
  faults: [],
  checkers: [crashes(), splitBrain(), served({ medianMs: 30, recoveryMs: 1500 })],
};

/** Containers on two busy cores: a heartbeat may come late by what a whole election takes in the simulator. */
const slowTimes = { heartbeatMs: 100, leaseMs: 800 };

export const commonInDocker: Partial<Scenario> = {
  settings: slowTimes,
  settle: milliseconds(3400),
  duration: seconds(7),
};

/** Clients read at the replicas, which promise this much: to be behind by no more than a lease, and never behind the client. */
const promise = (leaseMs: number) => ({ consistency: 'causal,session,eventual', staleWithinMs: leaseMs + 10 });

export const nearReads: Scenario = {
  ...common,
  workload: 'register',
  workloadOptions: promise(reference.leaseMs),
};
export const nearReadsInDocker: Partial<Scenario> = {
  ...commonInDocker,
  workloadOptions: promise(slowTimes.leaseMs),
};

/** Nothing that was acknowledged may be missing in the end. */
export const appends: Scenario = {
  ...common,
  workload: 'append',
  workloadOptions: { linearizable: false },
};
