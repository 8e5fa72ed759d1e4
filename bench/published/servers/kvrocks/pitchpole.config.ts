// Apache Kvrocks with one primary and two asynchronous replicas, without failover.
import { defineService, replication } from 'pitchpole';
import { client } from '../../kit/redis/client.ts';
import { foundedByFirst, only } from '../kit.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: foundedByFirst(import.meta.url, 6666),
    implements: replication({ catchUpWithin: '60s', maxLoss: 'unbounded', toleratesRestart: true, client }),
  }),
);
