/** Shared by MySQL, MariaDB and Galera. */

import { seconds } from '#harness/core/model/define';
import type { System } from '#harness/core/model/target';
import type { NodeId, VariantSettings } from '#harness/core/model/types';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { killAll } from '../parts/crashes.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { allOfRole, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { clients, queryOnce, tables } from './client.ts';

export const port = 3306;
export const folder = '/data/mysql';

export const family = {
  ...realSystem,
  roles: allOfRole('server'),
  defaultNodes: 3,
  clients,
} as const;

/** The client user has no privilege that would let it write to a read-only replica. */
export const setUp = [
  'create database t',
  ...tables,
  'create user client',
  'grant select, insert, update, replication slave on *.* to client',
  // The search logs in as an administrator.
  'create user root',
  'grant all on *.* to root',
]
  .map((statement) => `${statement};`)
  .join('\n');

export const serverOptions = ({ isolation }: VariantSettings): string =>
  `--datadir=${folder} --socket=/tmp/mysql.sock --skip-name-resolve --performance-schema=OFF --transaction-isolation=${isolation}`;

/** The first node is always the primary. */
export const replicationOptions = (node: NodeId, nodes: readonly NodeId[]): string =>
  `--server-id=${nodes.indexOf(node) + 1} --log-bin=log --sync-binlog=1 --slave-net-timeout=2` +
  (node === nodes[0] ? '' : ' --read-only --skip-slave-start --init-file=/tmp/follow.sql');

export const servers: Pick<System, 'ready' | 'assemble'> = {
  ready: async (address) => (await queryOnce(address, 'select count(*) from t.registers')).length === 1,
  async assemble(addresses) {
    const all = Object.values(addresses);
    await queryOnce(all[0] as string, "insert ignore into t.registers values ('mark', 1)");
    const found = await Promise.all(
      all.map((address) => queryOnce(address, "select v from t.registers where k = 'mark'")),
    );
    const nodes = Object.keys(addresses);
    return found.flat().length === all.length
      ? `a row written at ${nodes[0]} was read at ${nodes.join(', ')}`
      : undefined;
  },
};

type PatternDetails = Pick<Parameters<typeof weakness>[1], 'section' | 'prevention' | 'flaws' | 'controls'>;

export const lostUpdate = (name: string, nodes: number, details: PatternDetails): FailurePattern =>
  weakness(`${name}/lost-update`, {
    title: 'Repeatable read loses updates',
    symptoms: `A counter in ${name} is lower than the sum of its committed increments, and no transaction reported an error.`,
    causes:
      "At repeatable read, a plain `SELECT` reads from the transaction's snapshot. Writing back a value computed from it overwrites updates that were committed since.",
    detection:
      'Reconcile totals with their source events, and review transactions that read a row without a lock and then update it.',
    scenario: {
      ...lightLoad,
      nodes,
      workload: 'g-counter',
      workloadOptions: { readShare: 0, convergeWithinMs: 2000 },
      // In a cluster, this gives one writer per node.
      concurrency: 3,
      rate: 200,
      duration: seconds(4),
    },
    expect: ['wrong-sum'],
    ...details,
  });

export const replicasConverge = (
  name: string,
  target = 'n1',
  faultSeconds = 2.5,
  controls = [killAll()],
): FailurePattern =>
  underMixedFaults(name, {
    invariant: 'every server eventually has every acknowledged row',
    detection: 'Once replication has caught up, compare the rows on every server with the acknowledged inserts.',
    prevention:
      'Sync the logs at commit, let a restarted server resume from its recorded position, and alert if replication stops.',
    workload: 'g-set',
    workloadOptions: { convergeWithinMs: 40_000 },
    target,
    faultSeconds,
    controls,
  });
