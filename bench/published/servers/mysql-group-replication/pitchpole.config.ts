// MySQL Group Replication with a single primary.
import mysql from 'mysql2/promise';
import { defineService, sqlTransactions } from 'pitchpole';
import { only, started } from '../kit.ts';

async function query(address: string | undefined, sql: string): Promise<unknown[]> {
  const connection = await mysql.createConnection({ uri: `mysql://test:test@${address}`, multipleStatements: true });
  const [rows] = await connection.query(sql).finally(() => connection.end());
  return rows as unknown[];
}

const online = async (address: string | undefined): Promise<number> =>
  (await query(address, "SELECT 1 FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE'"))
    .length;

const found = `SET GLOBAL group_replication_bootstrap_group = ON;
  START GROUP_REPLICATION;
  SET GLOBAL group_replication_bootstrap_group = OFF`;

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 3306),
    async assemble({ n1, n2, n3 }) {
      if ((await online(n1)) === 0) await query(n1, found);
      for (const address of [n2, n3])
        if ((await online(address)) === 0) await query(address, 'START GROUP_REPLICATION');
      return (await online(n1)) === 3 ? 'three members are online' : undefined;
    },
    // After a crash of all nodes, an operator must found the group again.
    survives: 'nothing',
    electionTimeout: '10s',
    clients: sqlTransactions({
      protocol: 'mysql',
      user: 'test',
      password: 'test',
      database: 'test',
      isolation: 'repeatable-read',
      consistency: 'read-committed',
    }),
  }),
);
