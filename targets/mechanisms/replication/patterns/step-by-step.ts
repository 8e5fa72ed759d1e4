/** A control in which each step of each node is held against the rules. Leases are short and messages late, so that rare steps are common. */

import { crashes } from '../../../../checkers/availability/crashes.ts';
import { invariants } from '../../../../checkers/coordination/invariants.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { Control } from '../../../../harness/core/model/target.ts';
import { again, lateMessages } from '../../parts/rules.ts';
import { often, within } from '../../parts/scenario.ts';
import { replicationRules } from '../checkers/rules.ts';
import { common, commonInDocker } from './scenario.ts';

export const stepByStep = (nodes: number): Control => ({
  name: `late-messages-of-${nodes}`,
  about: 'primaries come and go in every mode, and what they said arrives epochs later: each step follows the rules',
  scenario: {
    ...common,
    nodes,
    workload: 'register',
    workloadOptions: { consistency: 'eventual', keys: 3 },
    rate: 60,
    duration: seconds(4),
    settings: { heartbeatMs: 40, leaseMs: 130 },
    varied: { settings: { mode: ['async', 'semi-sync', 'sync'], batchEntries: [64, 2] } },
    faults: [
      {
        keep: 0.7,
        swarm: [
          ...lateMessages,
          again('partition', { shape: 'isolate-primary' }, within(200, 600)),
          again('power', { target: 'random' }, within(10, 50)),
          again('wipe', {}, within(10, 50)),
          again('operator', { command: { follow: true } }, within(10, 50)),
        ],
      },
    ],
    rules: replicationRules,
    checkers: [crashes(), invariants()],
  },
  // Nobody sees the steps there: the history decides.
  inDocker: {
    ...commonInDocker,
    varied: {},
    faults: [often('partition', { shape: 'isolate-primary' }, within(2000, 2500))],
  },
});
