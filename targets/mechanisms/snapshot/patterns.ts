/** The bank as a target, and its pattern: snapshots from which no state comes back that there ever was. */

import { backlog } from '../../../checkers/availability/backlog.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { served } from '../../../checkers/availability/served.ts';
import { invariants } from '../../../checkers/coordination/invariants.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule, Scenario } from '../../../harness/core/model/target.ts';
import type { Invocation, Operation } from '../../../harness/core/model/types.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { bankNode, reference } from './bank.ts';
import { ownerOf } from './branch.ts';
import { branchRules } from './checkers/rules.ts';

const isAnswered = ({ completion }: Operation): boolean =>
  completion.type === 'ok' || completion.error === 'not enough';

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'bank',
  rate: 150,
  faults,
  checkers: [crashes()],
});
/** Where no more than one snapshot is damaged every branch serves, and keeps two whole snapshots with what follows them. */
const tidy = (...faults: readonly FaultRule[]): Scenario => ({
  ...scenario(...faults),
  checkers: [
    crashes(),
    served({ isWell: isAnswered, medianMs: 25, recoveryMs: 500 }),
    backlog({ snapshot_files: 4 * reference.wholeEvery + 2, snapshot_state_entries: 30, snapshot_unacknowledged: 20 }),
  ],
});

/** One bit of a snapshot, not of the log behind it. */
const damage: FaultRule = {
  nemesis: 'bit-flip',
  options: { file: '^snapshot-', unbounded: 'yes', bits: 4 },
  first: within(300, 900),
  lasts: within(50, 200),
  gap: within(900, 1500),
};
/** On containers a branch takes seconds to be back and write a new snapshot: hit again before that, it would rightly serve nobody. */
const inTurn: Partial<Scenario> = {
  duration: seconds(12),
  settle: seconds(2),
  faults: [1, 2, 3].map((branch) => ({
    ...damage,
    options: { ...damage.options, bits: 1, target: `b${branch}` },
    first: seconds(2 * branch - 1),
    gap: seconds(5.5),
  })),
};

const ask = askOnce({
  completion(body) {
    const error = field(body, 'error');
    return error === null ? { type: 'ok', output: field(body, 'value') } : { type: 'fail', error: String(error) };
  },
});

const corruption = definePattern({
  id: 'snapshot/corruption',
  title: 'Corrupted snapshot',
  card: {
    section: 'M14: Snapshot (P14), Specification',
    symptoms: 'Failure Mode: Corrupted snapshot',
    prevention: 'Requires: ConsistentState, Storage',
    resolution: 'Recovery: Previous snapshot',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-checksum',
      about: 'a snapshot is used as it is read, whatever its checksum says',
      switches: { checksum: false },
      expect: ['wrong-total', 'wrong-balance', 'negative-balance', 'node-crashed'],
      // Few files, so that the one is hit that is needed.
      scenario: { ...scenario(damage), settings: { wholeEvery: 1, snapshotEvery: 3 } },
      // Many accounts, so that most bytes are theirs: damage elsewhere only makes the branch stand still.
      inDocker: { ...inTurn, workloadOptions: { accounts: 150 }, settings: { wholeEvery: 1, accounts: 150 } },
    }),
    defineFlaw({
      name: 'removes-too-early',
      about:
        'the old snapshots are removed before the new one is on the disk: a power failure takes all of them, and it starts with nothing',
      switches: { syncBeforeRemoving: false, refusesToStartEmpty: false },
      expect: ['wrong-total', 'wrong-balance'],
      scenario: { ...scenario(often('power'), often('torn-write')), settings: { snapshotEvery: 2 } },
    }),
    defineFlaw({
      name: 'changes-on-the-wrong-base',
      about: 'where a snapshot cannot be read, the changes after it are applied to the one before',
      switches: { deltasOnTheirBase: false },
      expect: ['wrong-total', 'wrong-balance'],
      // Long chains of changes, so that one in the middle is hit; and many accounts, so that later ones do not make up for it.
      scenario: {
        ...scenario(damage),
        workloadOptions: { accounts: 60 },
        settings: { snapshotEvery: 4, wholeEvery: 12, accounts: 60 },
      },
      inDocker: inTurn,
    }),
    defineFlaw({
      name: 'forgets-what-is-under-way',
      about: 'a snapshot of all branches has their accounts, and not the money that was under way between them',
      switches: { recordsQueues: false },
      expect: ['wrong-total'],
      scenario: tidy(),
    }),
  ],
  controls: [
    {
      name: 'dies-while-writing',
      about: 'branches die in the middle of snapshots, lose messages, and come back to serve with all their money',
      scenario: {
        ...tidy(
          ...[
            often('crash-loop', { everyMs: 60 }),
            often('loss', { target: 'all', share: 0.3 }),
            often('reorder', { target: 'all' }),
          ].map((fault) => ({ ...fault, first: within(200, 800), lasts: within(800, 1200), times: 1 })),
        ),
        settings: { snapshotEvery: 5 },
        rules: branchRules,
        checkers: [...tidy().checkers, invariants()],
      },
    },
    {
      name: 'previous-snapshot',
      about: 'one snapshot at a time is damaged, and the branch comes back from those before it',
      scenario: tidy({
        ...damage,
        options: { ...damage.options, bits: 1 },
        first: within(600, 700),
        gap: within(400, 450),
        times: 5,
      }),
      inDocker: inTurn,
    },
  ],
});

export const snapshot = defineTarget({
  name: 'snapshot',
  kind: 'mechanism',
  label: 'P14',
  worlds: ['sim', 'docker'],
  roles: (count) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`b${index + 1}`, 'branch'])),
  defaultNodes: 3,
  reference,
  node: bankNode,
  clients: {
    bank(connection, variant) {
      const client = ask(connection, variant);
      /** The branch that has the account from which money is taken; snapshots can be asked for anywhere. */
      const node = ({ action, input, node: bound = connection.node }: Invocation) =>
        action === 'transfer' ? ownerOf((input as readonly [string])[0], connection.nodes) : bound;
      return {
        ...client,
        invoke: (invocation, done) => client.invoke({ ...invocation, node: node(invocation) }, done),
      };
    },
  },
  patterns: [corruption],
});
