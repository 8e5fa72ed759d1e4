/** The indexed table as a target, and its pattern: an index that no longer says what the table holds. */

import { backlog } from '../../../checkers/availability/backlog.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { served } from '../../../checkers/availability/served.ts';
import { invariants } from '../../../checkers/coordination/invariants.ts';
import { defineFlaw, definePattern, defineTarget } from '../../../harness/core/model/define.ts';
import type { FaultRule, Scenario } from '../../../harness/core/model/target.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, powerOnSlowDisk, usual, within } from '../parts/scenario.ts';
import { indexRules } from './checkers/rules.ts';
import { queryTime, rebuilding, strayed, updateCost } from './document.ts';
import { indexedTableNode, reference } from './indexed-table.ts';

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'rows',
  rate: 200,
  faults,
  checkers: [
    crashes(),
    served({ medianMs: 20, recoveryMs: 200 }),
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

const corruption = definePattern({
  id: 'index/corruption',
  title: 'Index corruption',
  card: {
    section: 'M18: Index (P18), Specification',
    symptoms: 'Failure Mode: Index corruption',
    prevention: 'Requires: IndexMaintenance, Storage',
    resolution: 'Recovery: Rebuild index',
  },
  resolution: rebuilding,
  claims: [queryTime, updateCost],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-write-ahead-log',
      about: 'pages are written to their places at once: a crash in the middle leaves half of a change',
      switches: { writeAheadLog: false },
      expect: ['missing-entry', 'stale-entry', 'duplicate-entry', 'phantom-entry', 'nonlinearizable', 'stale-read'],
      scenario: scenario(...powerCuts),
    }),
    defineFlaw({
      name: 'index-after-the-row',
      about:
        'the index is changed a moment after the row, in a transaction of its own: until then, or for ever, it says what was',
      switches: { indexInTransaction: false },
      expect: ['missing-entry', 'stale-entry', 'duplicate-entry'],
      scenario: scenario(...powerCuts),
    }),
    defineFlaw({
      name: 'keeps-old-entries',
      about: 'who changes a row adds its new entry to the index, and leaves the old one',
      switches: { removesOldEntry: false },
      expect: ['stale-entry', 'duplicate-entry'],
      scenario: scenario(),
      signal: strayed,
    }),
  ],
  controls: [
    {
      name: 'tall-tree',
      about: 'pages of a few entries split, run empty and are used again, on several levels',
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
      about: 'trees lose their last entries, and their levels with them',
      scenario: {
        ...scenario(),
        settings: { fanout: 2 },
        workloadOptions: { rows: 4, removeShare: 0.5 },
        rules: indexRules,
        checkers: [crashes(), invariants(), backlog({ index_pages: 50 })],
      },
    },
    {
      name: 'reads-before-the-sync',
      about: 'rows are read while their changes wait for the disk, and the power fails',
      scenario: {
        ...scenario(...powerOnSlowDisk(60)),
        concurrency: 20,
        rate: 80,
        workloadOptions: { rows: 4, readShare: 0.6, findShare: 0.1 },
        checkers: [crashes()],
      },
    },
    {
      name: 'damaged-page',
      about: 'a page is damaged while the node is down, and its tree is built again from the other one',
      scenario: {
        ...scenario(pageDamage),
        // Few pages stand in the log, from which they would be restored.
        settings: { checkpointEvery: 2 },
      },
      // Once: hit again before it is back, it could lose both trees.
      inDocker: { faults: [{ ...pageDamage, times: 1 }] },
    },
  ],
});

export const index = defineTarget({
  name: 'index',
  kind: 'mechanism',
  label: 'P18',
  worlds: ['sim', 'docker'],
  roles: () => ({ n1: 'table' }),
  defaultNodes: 1,
  reference,
  node: indexedTableNode,
  clients: {
    rows: askOnce({
      completion(body) {
        const error = field(body, 'error');
        return error === null ? { type: 'ok', output: field(body, 'value') } : { type: 'fail', error: String(error) };
      },
    }),
  },
  patterns: [corruption],
});
