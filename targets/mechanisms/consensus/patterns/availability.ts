/** Controls for "N/2+1 nodes required": requests succeed while a majority is up, even in a minimal cluster. */

import { served } from '../../../../checkers/availability/served.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { Control, Scenario } from '../../../../harness/core/model/target.ts';
import { raftRules } from '../checkers/raft.ts';
import { common, commonInDocker, dockerTimeouts, within } from './scenario.ts';

const serving = (...despite: readonly string[]): Scenario => ({
  ...common,
  workload: 'register',
  duration: seconds(5),
  faults: [],
  rules: raftRules,
  checkers: [...common.checkers, served({ medianMs: 100, recoveryMs: 1500, despite })],
});

export const availabilityControls: readonly Control[] = [
  {
    name: 'bare-majority',
    about: 'one follower is down, so the majority depends on another that was far behind',
    scenario: {
      ...serving('kill'),
      nodes: 3,
      duration: seconds(7),
      varied: { settings: { snapshotThreshold: [200, 5], maxBatch: [64, 2] } },
      settings: { snapshotTrailing: 0 },
      faults: [
        { nemesis: 'power', options: { target: 'n1' }, first: within(900, 1000), lasts: within(1400, 1500) },
        { nemesis: 'kill', options: { target: 'n2' }, first: within(2300, 2400), lasts: seconds(5) },
      ],
    },
    inDocker: { ...commonInDocker, settings: dockerTimeouts },
  },
  {
    name: 'alone',
    about: 'a single-node cluster is its own majority',
    scenario: { ...serving(), nodes: 1, duration: seconds(3) },
  },
];
