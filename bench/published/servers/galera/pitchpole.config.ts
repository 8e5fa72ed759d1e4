// MariaDB Galera, with its default state transfer by rsync.
import { defineService, sqlTransactions } from 'pitchpole';
import { foundedByFirst, only } from '../kit.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: foundedByFirst(import.meta.url, 3306),
    // After a crash of all nodes, an operator must found the cluster again.
    survives: 'nothing',
    electionTimeout: '5s',
    clients: sqlTransactions({
      protocol: 'mysql',
      user: 'test',
      database: 'test',
      isolation: 'repeatable-read',
      consistency: 'read-committed',
    }),
  }),
);
