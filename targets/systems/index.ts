/** The real systems, by name. To add one, create its folder and list it here. */

import { cassandra } from './cassandra/patterns.ts';
import { consul } from './consul/patterns.ts';
import { envoy } from './envoy/patterns.ts';
import { etcd } from './etcd/patterns.ts';
import { evcache } from './evcache/patterns.ts';
import { flink } from './flink/patterns.ts';
import { galera } from './galera/patterns.ts';
import { haproxy } from './haproxy/patterns.ts';
import { hbase } from './hbase/patterns.ts';
import { hystrix } from './hystrix/patterns.ts';
import { kafka } from './kafka/patterns.ts';
import { mariadb } from './mariadb/patterns.ts';
import { memcached } from './memcached/patterns.ts';
import { mongodb } from './mongodb/patterns.ts';
import { mosquitto } from './mosquitto/patterns.ts';
import { mysql } from './mysql/patterns.ts';
import { nats } from './nats/patterns.ts';
import { nginx } from './nginx/patterns.ts';
import { patroni } from './patroni/patterns.ts';
import { postgres } from './postgres/patterns.ts';
import { rabbitmq } from './rabbitmq/patterns.ts';
import { redis } from './redis/patterns.ts';
import { resilience4j } from './resilience4j/patterns.ts';
import { rqlite } from './rqlite/patterns.ts';
import { serf } from './serf/patterns.ts';
import { shardedMysql } from './sharded-mysql/patterns.ts';
import { untestedSystems } from './untested/index.ts';
import { varnish } from './varnish/patterns.ts';
import { vitess } from './vitess/patterns.ts';
import { zookeeper } from './zookeeper/patterns.ts';
import { zuul } from './zuul/patterns.ts';

export const systems = {
  etcd,
  postgres,
  patroni,
  redis,
  mongodb,
  kafka,
  zookeeper,
  consul,
  rqlite,
  mysql,
  mariadb,
  galera,
  'sharded-mysql': shardedMysql,
  vitess,
  cassandra,
  hbase,
  nats,
  rabbitmq,
  mosquitto,
  flink,
  memcached,
  evcache,
  varnish,
  nginx,
  haproxy,
  envoy,
  zuul,
  hystrix,
  resilience4j,
  serf,
  ...untestedSystems,
} as const;
