/** The `index` target and its failure pattern: an index that disagrees with its table. */

import { backlog } from '#checkers/availability/backlog';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { invariants } from '#checkers/coordination/invariants';
import { seconds } from '#harness/core/model/define';
import type { FaultPlan, FaultRule, Scenario } from '#harness/core/model/target';
import { cards } from '#workloads/contracts/index/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { askOnce, listIn } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, powerDuringRecovery, powerOnSlowDisk, usual, within } from '../parts/scenario.ts';
import { rebuildIndex, strayEntriesAlert } from './alerts.ts';
import { needsSyncedWrite } from './checkers/needs.ts';
import { indexRules } from './checkers/rules.ts';
import { queryTime, updateCost } from './claims.ts';
import { indexedTableNode, reference } from './indexed-table.ts';
import { pageBytes } from './page-format.ts';
import { extremeRows, isAcceptedIfValid } from './workloads/extreme-rows.ts';

const scenario = (...faults: readonly FaultPlan[]): Scenario => ({
  ...usual,
  workload: 'rows',
  rate: 200,
  faults,
  checkers: [
    crashes(),
    served({ isWell: isAcceptedIfValid, medianMs: 20, recoveryMs: 200 }),
    backlog({ index_stray_entries: 0, index_files: 3 }, { recoveryMs: 200 }),
  ],
});
const powerCuts = [often('power'), often('torn-write')];
const pageDamage: FaultRule = {
  nemesis: 'bit-flip',
  options: { file: '^pages$', unbounded: 'yes', bits: 1 },
  first: within(400, 500),
  lasts: within(20, 40),
  gap: within(200, 300),
  times: 8,
};
const flip = (file: string, byte: number, atMs: number): FaultRule => ({
  nemesis: 'bit-flip',
  options: { file, byte, unbounded: 'yes' },
  first: within(atMs, atMs),
  lasts: within(10, 20),
});
/** Hits page 0 and its copy in turn, after the last `pageDamage`. */
const firstPageDamage = [0, 1, 0].map((page, turn) => flip('^pages$', page * pageBytes + 10, 3100 + 60 * turn));
/** Hits both copies of the first record, whatever its length. */
const logDamage = [16, 64, 128, 256, 512, 1024].map((byte) => flip('^log-', byte, 500));

const rebuild: FaultRule = { nemesis: 'operator', options: { command: { rebuild: true } }, lasts: within(5, 10) };

const client = askOnce({
  completion(body, { action }) {
    const error = field(body, 'error');
    if (error !== null) return { type: 'fail', error: String(error) };
    return { type: 'ok', output: action === 'find' ? listIn(body, 'value') : field(body, 'value') };
  },
});

const corruption = definePattern({
  ...cards.corruption,
  resolution: rebuildIndex,
  claims: [queryTime, updateCost],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-write-ahead-log',
      about: 'pages are written in place without a log, so a crash can leave a partial update',
      switches: { writeAheadLog: false },
      expect: ['missing-entry', 'stale-entry', 'duplicate-entry', 'phantom-entry', 'nonlinearizable', 'stale-read'],
      scenario: scenario(...powerCuts),
      // On a real disk, most tears hit the log or damage a page, which the table repairs.
      // So it takes many, and the node must be up between them.
      inDocker: {
        duration: seconds(24),
        faults: [{ nemesis: 'torn-write', first: within(600, 800), lasts: within(50, 100), gap: within(1800, 2000) }],
      },
    }),
    defineFlaw({
      name: 'index-after-the-row',
      about:
        'the index is updated in a separate, later transaction, so it is briefly stale, or permanently after a crash',
      switches: { indexInTransaction: false },
      expect: ['missing-entry', 'stale-entry', 'duplicate-entry'],
      scenario: scenario(...powerCuts),
    }),
    defineFlaw({
      name: 'keeps-old-entries',
      about: 'updating a row adds its new index entry but does not remove the old one',
      switches: { removesOldEntry: false },
      expect: ['stale-entry', 'duplicate-entry'],
      scenario: scenario(),
      signal: strayEntriesAlert,
    }),
  ],
  controls: [
    {
      name: 'tall-tree',
      about: 'with a small fanout, pages on several levels split, become empty and are reused',
      scenario: {
        ...scenario(often('crash-loop', { everyMs: 100 })),
        settings: { fanout: 3 },
        workloadOptions: { removeShare: 0.5 },
        rules: indexRules,
        checkers: [
          crashes(),
          invariants(),
          backlog({ index_pages: 150, index_height: 8 }, { despite: ['crash-loop'] }),
        ],
      },
    },
    {
      name: 'nearly-empty',
      about: 'the trees shrink to empty and lose levels',
      scenario: {
        ...scenario(),
        duration: seconds(3),
        settings: { fanout: 2 },
        workloadOptions: { rows: 4, removeShare: 0.5 },
        rules: indexRules,
        checkers: [crashes(), invariants(), backlog({ index_pages: 50 })],
      },
    },
    {
      name: 'reads-before-the-sync',
      about: 'rows are read and deleted again while their updates are being synced, and then the power fails',
      scenario: {
        ...scenario(...powerOnSlowDisk(60)),
        concurrency: 20,
        rate: 160,
        workloadOptions: { rows: 4, readShare: 0.5, findShare: 0.1, removeShare: 0.6 },
        checkers: [crashes(), needsSyncedWrite],
      },
    },
    {
      name: 'dies-while-starting',
      about: 'the power fails before a restarted table has synced the log that it recovered',
      scenario: {
        ...scenario(...powerDuringRecovery('n1', 40)),
        concurrency: 12,
        duration: seconds(2),
        workloadOptions: { rows: 3, readShare: 0.6, findShare: 0.1 },
        checkers: [crashes(), needsSyncedWrite],
      },
      inDocker: { duration: seconds(5), faults: powerCuts },
    },
    {
      name: 'dies-while-writing-back',
      about: 'the power fails while a restarted table writes the pages of transactions that were never synced',
      scenario: {
        ...scenario(...powerDuringRecovery('n1', 40)),
        concurrency: 12,
        rate: 100,
        duration: seconds(2),
        // Spread the rows over many pages, so that older records of the log don't restore them all.
        settings: { fanout: 3 },
        workloadOptions: { rows: 40, readShare: 0.1, findShare: 0.1 },
        checkers: [crashes()],
      },
      inDocker: { duration: seconds(5), faults: powerCuts },
    },
    {
      name: 'damaged-page',
      about: 'a page is corrupted while the node is down, and its tree is rebuilt from the other tree',
      scenario: {
        ...scenario(pageDamage, ...firstPageDamage),
        workload: 'extreme-rows',
        rate: 120,
        // Keep the log short, because pages in the log would be restored from there.
        settings: { checkpointEvery: 2 },
      },
      // Inject only once: a second corruption before the node is back could destroy both trees.
      inDocker: { faults: [{ ...pageDamage, times: 1 }] },
    },
    {
      name: 'damaged-log',
      about: 'the log is corrupted, and the table returns no wrong answer, even after another restart',
      scenario: {
        ...scenario(...logDamage, { nemesis: 'kill', first: within(700, 750), lasts: within(10, 20) }),
        rate: 100,
        duration: seconds(1.2),
        settings: { checkpointEvery: 1000 },
        workloadOptions: { rows: 8, findShare: 0.3 },
        // Both copies of a record are lost, so the table refuses every request from then on.
        leastSuccess: 0,
        checkers: [crashes()],
      },
      inDocker: { duration: seconds(5), faults: [flip('^log-', 16, 1500)] },
    },
    {
      name: 'fills-and-drains',
      about: 'the longest keys and largest numbers fill the pages, and then most rows are deleted',
      scenario: {
        ...scenario(),
        workload: 'extreme-rows',
        workloadOptions: { rows: 100, readShare: 0.03, findShare: 0.05 },
        rate: 280,
        settings: { checkpointEvery: 10 },
        duration: seconds(2.2),
        // With a fanout of 2, more pages become free than the free list can hold.
        varied: { settings: { fanout: [2, reference.fanout] } },
        checkers: [crashes(), served({ isWell: isAcceptedIfValid, recoveryMs: 200 })],
      },
    },
    {
      name: 'dies-in-checkpoints',
      about: 'the power fails while pages are written in place, and an operator rebuilds the index',
      scenario: {
        ...scenario(
          {
            nemesis: 'crash-loop',
            options: { file: '^pages$', everyMs: 60 },
            first: within(300, 400),
            lasts: seconds(1.5),
          },
          { ...rebuild, first: within(300, 400), gap: within(200, 400) },
        ),
        workload: 'extreme-rows',
        workloadOptions: { rows: 16 },
        rate: 150,
        duration: seconds(2),
        settings: { fanout: 3, checkpointEvery: 3 },
        checkers: [crashes()],
      },
      inDocker: { duration: seconds(5), faults: powerCuts },
    },
  ],
});

export const index = defineTarget({
  name: 'index',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P18',
  worlds: ['sim', 'docker'],
  roles: () => ({ n1: 'table' }),
  defaultNodes: 1,
  reference,
  node: indexedTableNode,
  clients: { rows: client, 'extreme-rows': client },
  workloads: [extremeRows],
  patterns: [corruption],
});
