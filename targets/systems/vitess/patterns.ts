/** The `vitess` target: failovers, a live reshard and transactions across shards, in the scenarios of the contracts. */

import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { family } from '../mysql/flavor.ts';
import { killAll } from '../parts/crashes.ts';
import { weakness } from '../parts/define.ts';
import { underMixedFaults } from '../parts/scenarios.ts';
import { roles, sizes, system } from './cluster.ts';
import { claims, example } from './example.ts';
import { primaryDies, primaryIsolated } from './failover.ts';
import { insertOldRows, sourceCrashes, splits } from './reshard.ts';
import { transfers } from './transfers.ts';

const semiSync = 'Vitess 22 documentation: Replication, Semi-Sync';
const atomicity = 'Vitess 24.0.4: doc/design-docs/AtomicDistributedTransaction.md';

const withoutSemiSync = (quote: string) => ({
  'durability-none': {
    about: 'the durability policy `none`, the default: a documented trade-off in which a commit waits for no replica',
    switches: { durability: 'none' },
    documentation: { isBroken: false, quote, source: semiSync },
  },
});

const lostAtFailover = weakness('vitess/lost-at-failover', {
  title: 'A failover without semi-sync loses acknowledged writes',
  section: semiSync,
  symptoms: 'Rows that vtgate acknowledged are missing after VTOrc has replaced a dead primary.',
  causes: 'With the durability policy `none`, a primary acknowledges a commit that no replica has received.',
  detection: 'After a failover, look for errant GTIDs on the former primary.',
  prevention: 'Use the durability policy `semi_sync`, with at least three tablets in each shard.',
  scenario: primaryDies.control.scenario,
  expect: ['lost-write'],
  flaws: withoutSemiSync('Vitess strongly recommends the use of Semi-synchronous replication for High Availability.'),
});

const splitBrain = weakness('vitess/split-brain', {
  title: 'An isolated primary without semi-sync keeps taking writes',
  section: semiSync,
  symptoms: 'Two tablets of one shard acknowledge writes, each through its own vtgate, and those of one are lost.',
  causes: 'VTOrc cannot demote a primary that it cannot reach. Only the wait for a replica stops its commits.',
  detection: 'Compare the primaries that `SHOW VITESS_TABLETS` lists at each vtgate.',
  prevention: 'Use the durability policy `semi_sync`, with at least three tablets in each shard.',
  scenario: primaryIsolated.control.scenario,
  expect: ['two-primaries'],
  flaws: withoutSemiSync(
    'This is important to prevent split brain (or alternate futures) in case of a network partition.',
  ),
});

const partialCommit = weakness('vitess/partial-commit', {
  title: 'A crash between best-effort commits leaves half of a transfer',
  section: atomicity,
  symptoms:
    'After a `COMMIT` through vtgate has failed, one shard has its part of the transaction and another has not.',
  causes: 'In the transaction mode `MULTI`, vtgate commits on one shard after another.',
  detection: 'Reconcile the rows of each transaction whose commit failed or timed out.',
  prevention:
    'Keep a transaction on one shard, or use the mode `TWOPC` with semi-sync. A read can still see half of a commit that is in progress.',
  scenario: transfers.control.scenario,
  expect: ['partial-commit'],
  flaws: {
    'best-effort': {
      about: 'the transaction mode `MULTI`, the default: a documented trade-off in which each shard commits by itself',
      switches: { transactionMode: 'MULTI' },
      documentation: {
        isBroken: false,
        quote: 'However, if a database goes down in the middle of a commit, that part of the transaction is lost.',
        source: atomicity,
      },
    },
  },
});

const reshard: FailurePattern = {
  id: 'vitess/reshard',
  title: 'A shard is split under load, with faults during the copy and the switch',
  card: {
    section: 'pitchpole: Vitess, Resharding',
    symptoms: 'A failure would show as a row that is missing, stale or doubled after `Reshard SwitchTraffic`.',
    causes: 'No cause is known: the workflow is expected to resume after a fault.',
    detection: 'Compare the old shard with the new ones before the switch, for example with `VDiff`.',
    prevention: 'Repeat a `SwitchTraffic` that failed, and keep the old shard until the new ones are verified.',
  },
  worlds: ['docker'],
  controls: splits.map(({ control }) => control),
};

/** It runs only by name, because Vitess 24.0.4 does not pass it and no setting is known that would. */
const restartDuringSwitch: FailurePattern = {
  id: 'vitess/restart-during-switch',
  title: 'The source of a split is killed while its traffic is switched',
  card: {
    section: 'pitchpole: Vitess, A restart during the switch',
    symptoms: 'The source tablet does not start again, `SwitchTraffic` waits for it, and the shard serves nothing.',
    causes:
      "If its shard's queries are disabled, a starting vttablet waits for its pool of prepared transactions, which is not open yet.",
    detection: 'Look for "Prepared transactions have not been resolved yet" in the log of vttablet.',
    prevention: 'Plan no restart of a source tablet during `SwitchTraffic`.',
  },
  worlds: ['docker'],
  controls: [sourceCrashes.control],
};

const consistency = underMixedFaults('vitess', {
  invariant: 'registers are linearizable',
  detection: 'Read keys back through vtgate after a tablet returns, and compare them with the acknowledged writes.',
  prevention: 'Read from the primaries, and treat a write that times out as possibly applied.',
  workload: 'register',
  target: 't1',
  faultSeconds: 3,
  recoverWithin: seconds(90),
  controls: [killAll({ workload: 'set', times: 2, rate: 40 })],
});

const specificationExample: FailurePattern = {
  id: 'vitess/specification-example',
  title: "The specification's VSchema and split command are tried",
  card: {
    section: 'M1: Partitioning (P1), Production Implementations',
    symptoms: 'A lookup table stays empty, or a command from a runbook is unknown.',
    causes: 'A vindex has no effect until a table lists it, and a shard is split with a `Reshard` workflow.',
    detection: 'Try the configuration and the runbook on the version that you operate.',
    prevention: 'Take both from the documentation of that version.',
  },
  worlds: ['docker'],
  controls: [example.control],
  claims,
};

const tests = [primaryDies, primaryIsolated, transfers, ...splits, sourceCrashes, example];

export const vitess = defineTarget({
  ...family,
  name: 'vitess',
  roles,
  clientRole: 'vtgate',
  defaultNodes: sizes.replicated,
  reference: { durability: 'semi_sync', transactionMode: 'TWOPC', startsUnsplit: false },
  system,
  clients: { ...family.clients, ...Object.fromEntries(tests.flatMap(({ clients }) => Object.entries(clients))) },
  workloads: tests.flatMap(({ workloads }) => workloads),
  async prepare(connection, workload) {
    if ([...splits, sourceCrashes].some(({ clients }) => workload in clients)) await insertOldRows(connection);
  },
  patterns: [lostAtFailover, splitBrain, reshard, partialCommit, consistency, specificationExample],
  optionalPatterns: [restartDuringSwitch],
});
