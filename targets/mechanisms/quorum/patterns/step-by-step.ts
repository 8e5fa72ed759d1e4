/** Controls in which each step of each node is held against the rules. Patience is short and messages late, so that rare steps are common. */

import { crashes } from '../../../../checkers/availability/crashes.ts';
import { invariants } from '../../../../checkers/coordination/invariants.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { Control, Scenario } from '../../../../harness/core/model/target.ts';
import { again, lateMessages } from '../../parts/rules.ts';
import { often, within } from '../../parts/scenario.ts';
import { quorumRules } from '../checkers/rules.ts';
import { patient } from './scenario.ts';

/** @param quorums the values of N, R and W that keep the promise of the workload */
export const stepByStep = (
  scenario: Scenario,
  quorums: Readonly<Record<string, readonly (number | boolean)[]>>,
): Control => ({
  name: 'late-messages',
  about: 'answers come late, twice or never, and nodes lose their power and their disks: each step follows the rules',
  scenario: {
    ...scenario,
    rate: 40,
    duration: seconds(3),
    workloadOptions: { ...scenario.workloadOptions, keys: 2, operationsPerKey: 20 },
    settings: { ...scenario.settings, patienceMs: 320 },
    varied: { settings: quorums },
    faults: [
      {
        keep: 0.7,
        swarm: [
          ...lateMessages,
          again('partition', { shape: 'random' }, within(300, 700)),
          again('power', { target: 'random' }, within(10, 50)),
          again('wipe', {}, within(10, 50)),
        ],
      },
    ],
    rules: quorumRules,
    checkers: [crashes(), invariants()],
  },
  // Nobody sees the steps there: the history decides.
  inDocker: { ...patient, settings: { ...scenario.settings, ...patient.settings }, faults: [often('partition')] },
});
