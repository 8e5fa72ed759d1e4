/** The `snapshot` target and its failure pattern: snapshots that restore a state that never existed. */

import { backlog } from '#checkers/availability/backlog';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { invariants } from '#checkers/coordination/invariants';
import { seconds } from '#harness/core/model/define';
import type { ClientFactory, FaultPlan, FaultRule, Scenario } from '#harness/core/model/target';
import type { Invocation, Operation } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/snapshot/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, powerDuringRecovery, usual, within } from '../parts/scenario.ts';
import { bankNode, reference } from './bank.ts';
import { ownerOf } from './branch.ts';
import { ledger } from './checkers/ledger.ts';
import { needsBranches } from './checkers/needs.ts';
import { branchRules } from './checkers/rules.ts';
import {
  damage,
  damageBeyondRepair,
  oneBranchAtATime,
  repeatedCorruption,
  snapshotCorruption,
} from './patterns/faults.ts';
import { unauditedBank } from './workloads/unaudited-bank.ts';

const isAnswered = ({ completion }: Operation): boolean =>
  completion.type === 'ok' || completion.error === 'not enough';

const scenario = (...faults: readonly FaultPlan[]): Scenario => ({
  ...usual,
  workload: 'bank',
  workloadOptions: { selfTransfers: true },
  rate: 150,
  faults,
  checkers: [crashes(), needsBranches, ledger()],
});
/**
 * If at most one snapshot is corrupt, every branch must stay available and keep only two full snapshots and their
 * successors.
 */
const strictScenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...scenario(...faults),
  checkers: [
    ...scenario().checkers,
    served({ isWell: isAnswered, medianMs: 25, recoveryMs: 500 }),
    backlog({ snapshot_files: 4 * reference.wholeEvery + 2, snapshot_state_entries: 30, snapshot_unacknowledged: 20 }),
  ],
});

const baseClient = askOnce({
  completion(body) {
    const error = field(body, 'error');
    return error === null ? { type: 'ok', output: field(body, 'value') } : { type: 'fail', error: String(error) };
  },
});

const client: ClientFactory = (connection, variant) => {
  const base = baseClient(connection, variant);
  /** A transfer goes to the branch that owns the source account. Any branch can take a snapshot. */
  const node = ({ action, input, node: bound = connection.node }: Invocation) =>
    action === 'transfer' ? ownerOf((input as readonly [string])[0], connection.nodes) : bound;
  return { ...base, invoke: (invocation, done) => base.invoke({ ...invocation, node: node(invocation) }, done) };
};

const corruption = definePattern({
  ...cards.corruption,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-checksum',
      about: 'a snapshot is loaded without verifying its checksum',
      switches: { checksum: false },
      expect: ['wrong-total', 'wrong-balance', 'negative-balance', 'node-crashed'],
      // Keep few files, so that the corruption affects one that recovery needs.
      scenario: { ...scenario(snapshotCorruption), settings: { wholeEvery: 1, snapshotEvery: 3 } },
      // Use many accounts, so that most bytes are balances. Corruption elsewhere only stalls the branch.
      inDocker: { ...oneBranchAtATime, workloadOptions: { accounts: 150 }, settings: { wholeEvery: 1, accounts: 150 } },
    }),
    defineFlaw({
      name: 'removes-too-early',
      about:
        'old snapshots are removed before the new one is durable, so after a power failure the branch starts empty',
      switches: { syncBeforeRemoving: false, refusesToStartEmpty: false },
      expect: ['wrong-total', 'wrong-balance'],
      scenario: { ...scenario(often('power'), often('torn-write')), settings: { snapshotEvery: 2 } },
    }),
    defineFlaw({
      name: 'changes-on-the-wrong-base',
      about: 'if a snapshot is unreadable, the next incremental snapshot is applied to the one before it',
      switches: { deltasOnTheirBase: false },
      expect: ['wrong-total', 'wrong-balance'],
      // Long incremental chains make it likely that a middle snapshot is corrupted. Many accounts keep later snapshots
      // from masking the loss.
      scenario: {
        ...scenario(snapshotCorruption),
        workloadOptions: { accounts: 60 },
        settings: { snapshotEvery: 4, wholeEvery: 12, accounts: 60 },
      },
      inDocker: oneBranchAtATime,
    }),
    defineFlaw({
      name: 'forgets-what-is-under-way',
      about: 'a global snapshot includes the accounts but not the transfers in flight',
      switches: { recordsQueues: false },
      expect: ['wrong-total'],
      scenario: strictScenario(),
    }),
  ],
  controls: [
    {
      name: 'dies-while-writing',
      about: 'branches crash during snapshots and lose messages, then recover with the correct total',
      scenario: {
        ...strictScenario(
          ...[
            often('crash-loop', { everyMs: 60 }),
            often('loss', { target: 'all', share: 0.3 }),
            often('reorder', { target: 'all' }),
          ].map((fault) => ({ ...fault, first: within(200, 800), lasts: within(800, 1200), times: 1 })),
        ),
        settings: { snapshotEvery: 5 },
        rules: branchRules,
        checkers: [...strictScenario().checkers, invariants()],
      },
    },
    {
      name: 'dies-while-starting',
      about: 'the power fails before a restarted branch has synced the log that it recovered',
      scenario: { ...scenario(...powerDuringRecovery('b1', 40)), concurrency: 12, rate: 100, duration: seconds(1.8) },
      inDocker: { duration: seconds(5), faults: [often('power')] },
    },
    {
      name: 'previous-snapshot',
      about: 'one snapshot at a time is corrupted, and the branch recovers from the earlier ones',
      scenario: strictScenario({
        ...snapshotCorruption,
        options: { ...snapshotCorruption.options, bits: 1 },
        first: within(600, 700),
        gap: within(400, 450),
        times: 5,
      }),
      inDocker: oneBranchAtATime,
    },
    {
      name: 'corrupted-again',
      about: 'every branch loses a snapshot soon after each recovery, also after a failed sync',
      scenario: {
        ...scenario(repeatedCorruption),
        rate: 80,
        duration: seconds(3),
      },
      inDocker: oneBranchAtATime,
    },
    {
      name: 'beyond-repair',
      about: 'one branch loses all its snapshots and another its log, and neither answers with wrong balances',
      scenario: {
        ...scenario(...damageBeyondRepair),
        workload: 'unaudited-bank',
        workloadOptions: { readShare: 0.05, boundaryShare: 0.5 },
        concurrency: 12,
        duration: seconds(1.6),
        settings: { snapshotEvery: 1000 },
        leastSuccess: 0,
      },
      inDocker: { duration: seconds(5), faults: [{ ...damage('b2', '^log-'), first: seconds(2) }] },
    },
  ],
});

export const snapshot = defineTarget({
  name: 'snapshot',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P14',
  worlds: ['sim', 'docker'],
  roles: (count) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`b${index + 1}`, 'branch'])),
  defaultNodes: 3,
  reference,
  node: bankNode,
  clients: { bank: client, 'unaudited-bank': client },
  workloads: [unauditedBank],
  patterns: [corruption],
});
