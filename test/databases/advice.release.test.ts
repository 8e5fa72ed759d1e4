/**
 * Following a piece of advice loses fewer writes, or shortens the outage. `families.release.test.ts` has that of each unsafe stack,
 * and the tests of `--system-config` have Kafka's `min.insync.replicas` and unclean elections.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeAdvice } from '#harness/core/costs/advice';
import { folderOf, runStack, type StackName, safe } from './stacks.ts';

interface Variant {
  /** A line of the stack's `.env`. */
  readonly variable?: string;
  /** What a further Compose file gives the services. */
  readonly services?: object;
  readonly writes?: string;
}

interface Case {
  /** Part of the advice. */
  readonly says: string;
  readonly on: 'loss' | 'outage';
  readonly stack: StackName;
  readonly test: string;
  /** Default: the stack without `safe.yaml`, in the simulator. */
  readonly flags?: readonly string[];
  readonly before: Variant;
  readonly after: Variant;
}

type Change = Pick<Case, 'before' | 'after'>;

const variable = (name: string, before: string, after: string): Change => ({
  before: { variable: `${name}='${before}'` },
  after: { variable: `${name}='${after}'` },
});

/** Gives each of the services the keys for one value, and then those for the other. */
function change(names: readonly string[], keysFor: (value: string) => object, before: string, after: string): Change {
  const variant = (value: string): Variant => ({
    services: Object.fromEntries(names.map((name) => [name, keysFor(value)])),
  });
  return { before: variant(before), after: variant(after) };
}

const writes = (before: string | undefined, after: string): Change => ({
  before: before === undefined ? {} : { writes: before },
  after: { writes: after },
});

/** With replicas, MongoDB syncs its journal so soon that a power loss rarely takes a write. */
function ofOneMember({ before, after }: Change): Change {
  const services = { mongo2: { command: 'true' }, mongo3: { command: 'true' } };
  const alone = (one: Variant): Variant => ({ ...one, services, variable: `MEMBERS=1\n${one.variable ?? ''}` });
  return { before: alone(before), after: alone(after) };
}

const three = (name: string): string[] => [1, 2, 3].map((number) => `${name}${number}`);
const inVariable = (name: string) => (value: string) => ({ environment: { [name]: value } });
const ofPostgres = (name: string): Change =>
  change(['db'], (value) => ({ command: `-c ${name}=${value}` }), 'off', 'on');
const ofSource = (flags: string, before: string, after: string): Change =>
  change(
    ['source'],
    (value) => ({ command: `--gtid-mode=ON --enforce-gtid-consistency ${flags}=${value}` }),
    before,
    after,
  );
const semiSync = '--plugin-load-add=semisync_source.so --loose-rpl-semi-sync-source-enabled=ON';
const twoInSync = Object.fromEntries(
  three('kafka').map((name) => [name, inVariable('KAFKA_MIN_INSYNC_REPLICAS')('2')]),
);
const ofTwo = inVariable('ETCD_INITIAL_CLUSTER')('etcd1=http://etcd1:2380,etcd2=http://etcd2:2380');
const onContainers = ['-w', 'docker'];

const loss = (stack: StackName, test: string, says: string, rest: Change & Pick<Case, 'flags'>): Case => ({
  on: 'loss',
  stack,
  test,
  says,
  ...rest,
});
const outage = (...parameters: Parameters<typeof loss>): Case => ({ ...loss(...parameters), on: 'outage' });

const cases: readonly Case[] = [
  loss('pgbouncer', 'db/power-loss', '`fsync`', ofPostgres('fsync')),
  loss('pgbouncer', 'db/restart', '`synchronous_commit`', ofPostgres('synchronous_commit')),
  loss(
    'patroni',
    'patroni/leader-cut-off',
    '`synchronous_mode`',
    variable('DCS', 'ttl: 20', 'ttl: 20, synchronous_mode: true'),
  ),
  outage('patroni', 'patroni/leader-dies', '`ttl`', variable('DCS', 'ttl: 40', 'ttl: 20')),
  outage(
    'patroni',
    'patroni/coordinators-lost',
    '`failsafe_mode`',
    variable('DCS', 'ttl: 20', 'ttl: 20, failsafe_mode: true'),
  ),

  loss(
    'mysql',
    'mysql/power-loss',
    '`innodb_flush_log_at_trx_commit`',
    ofSource('--innodb-flush-log-at-trx-commit', '2', '1'),
  ),
  loss(
    'mysql',
    'mysql/power-loss',
    '`default_storage_engine`',
    ofSource('--default-storage-engine', 'MyISAM', 'InnoDB'),
  ),
  loss('mysql', 'mysql/power-loss', '`sync_binlog`', ofSource('--sync-binlog', '0', '1')),
  loss('mysql', 'mysql/leader-dies', '`rpl_semi_sync_source_timeout`', {
    ...ofSource(`${semiSync} --loose-rpl-semi-sync-source-timeout`, '5000', '36000000'),
    flags: safe,
  }),
  outage('galera', 'galera/follower-cut-off', '`evs.suspect_timeout`', {
    ...variable('SUSPECT', 'PT10S', 'PT4S'),
    flags: onContainers,
  }),
  outage('group-replication', 'mysql/leader-dies', '`group_replication_member_expel_timeout`', {
    ...variable('EXPEL', '15', '0'),
    flags: onContainers,
  }),

  loss(
    'sentinel',
    'redis/leader-cut-off',
    '`min-replicas-to-write`',
    variable('FLAGS', '', '--min-replicas-to-write 1 --min-replicas-max-lag 3'),
  ),
  loss(
    'sentinel',
    'redis/leader-cut-off',
    '`min-replicas-max-lag`',
    variable('FLAGS', '--min-replicas-to-write 1', '--min-replicas-to-write 1 --min-replicas-max-lag 3'),
  ),
  loss('sentinel', 'redis/leader-cut-off', '`WAIT`', writes(undefined, 'wait=1')),
  outage('sentinel', 'redis/leader-dies', '`down-after-milliseconds`', variable('DOWN_AFTER', '9000', '3000')),
  outage('sentinel', 'redis/leader-dies', '`announce-ip`', variable('ANNOUNCES', '1', '')),
  outage('sentinel', 'redis/promoted-restarts', '`replicaof`', variable('IN_FILE', '', '1')),
  outage('redis-cluster', 'redis/leader-dies', '`cluster-node-timeout`', {
    ...variable('TIMEOUT_MS', '9000', '3000'),
    flags: onContainers,
  }),

  loss('mongodb', 'mongodb/leader-cut-off', "`w: 'majority'`", writes('w=1', 'w=majority')),
  loss('mongodb', 'mongo1/power-loss', '`j: true`', ofOneMember(writes('j=false', 'j=true'))),
  loss('mongodb', 'mongo1/power-loss', '`writeConcernMajorityJournalDefault`', {
    ...ofOneMember(variable('JOURNAL', 'false', 'true')),
    flags: safe,
  }),
  outage('mongodb', 'mongodb/leader-dies', '`electionTimeoutMillis`', variable('ELECTION_MS', '10000', '3000')),

  loss('kafka-cluster', 'kafka/leader-cut-off', '`acks=all`', writes('acks=1', 'acks=all')),
  outage('kafka-cluster', 'kafka/leader-dies', '`broker.session.timeout.ms`', variable('SESSION_MS', '18000', '5000')),
  outage('kafka-cluster', 'kafka/leader-dies', '`default.replication.factor`', {
    ...variable('REPLICAS', '1', '3'),
    flags: ['--max-downtime', '30s'],
  }),
  outage('kafka-cluster', 'kafka/follower-cut-off', 'Give the topic one more', {
    before: { services: twoInSync, writes: 'replicas=2' },
    after: { services: twoInSync, writes: 'replicas=3' },
    flags: ['--max-downtime', '30s'],
  }),
  outage('kafka-zookeeper', 'kafka/power-loss', '`restart: on-failure`', variable('RESTART', 'no', 'on-failure')),

  loss('nats', 'nats/recreate', 'Keep the stream in files', writes('storage=memory', 'storage=file')),
  outage('nats', 'nats/leader-dies', 'Give the stream three replicas', {
    ...writes('replicas=1', 'replicas=3'),
    flags: ['--max-downtime', '30s'],
  }),
  loss('rabbitmq', 'queue/power-loss', '`default_queue_type`', writes(undefined, 'queue=quorum')),

  loss(
    'etcd',
    'etcd/power-loss',
    '`unsafe-no-fsync`',
    change(three('etcd'), inVariable('ETCD_UNSAFE_NO_FSYNC'), 'true', 'false'),
  ),
  outage(
    'etcd',
    'etcd/leader-dies',
    '`election-timeout`',
    change(three('etcd'), inVariable('ETCD_ELECTION_TIMEOUT'), '5000', '1000'),
  ),
  outage('etcd', 'etcd/leader-dies', 'Run three', {
    before: { services: { etcd1: ofTwo, etcd2: ofTwo, etcd3: { profiles: ['unused'] } } },
    after: {},
  }),
  loss(
    'zookeeper',
    'zookeeper/power-loss',
    '`forceSync`',
    change(three('zoo'), inVariable('ZOO_CFG_EXTRA'), 'forceSync=no', ''),
  ),
  outage(
    'zookeeper',
    'zookeeper/leader-cut-off',
    '`syncLimit`',
    change(three('zoo'), inVariable('ZOO_SYNC_LIMIT'), '6', '2'),
  ),
  outage('consul', 'consul/leader-dies', '`raft_multiplier`', {
    ...change(
      three('consul'),
      (value) => inVariable('CONSUL_LOCAL_CONFIG')(`{ "performance": { "raft_multiplier": ${value} } }`),
      '7',
      '1',
    ),
    flags: safe,
  }),
];

/** The row of the test's own fault. */
async function rowOf({ stack, test: id, flags = [] }: Case, { variable = '', services = {}, writes }: Variant) {
  const folder = await folderOf(stack);
  writeFileSync(join(folder, '.env'), variable);
  writeFileSync(join(folder, 'try.yaml'), JSON.stringify({ services }));
  const { costs } = await runStack(folder, [
    ...[id, '--seeds', '1', ...flags],
    ...(flags.includes('-w') ? [] : ['-w', 'sim']),
    ...(flags.includes('--compose') ? [] : ['--compose', 'compose.yaml']),
    ...['--compose', 'try.yaml'],
    ...(writes === undefined ? [] : ['--writes', writes]),
  ]);
  const row = costs.find(({ cause }) => cause.kind === 'named' && id.endsWith(`/${cause.name}`));
  expect(row).toBeDefined();
  return row;
}

test.for(cases)('$says helps against the $on in $test', { timeout: 20 * 60_000 }, async (one) => {
  const [before, after] = [await rowOf(one, one.before), await rowOf(one, one.after)];
  const advice = before?.advice?.filter(({ on }) => on === one.on).map(describeAdvice);
  expect(advice).toContainEqual(expect.stringContaining(one.says));
  const costOf = (row: typeof before): number =>
    (one.on === 'loss' ? row?.lostWrites.total : row?.writes.longest?.value) ?? 0;
  // A server that does not start again ends the run, and so the measurement.
  const isLasting = (row: typeof before): boolean =>
    one.on === 'outage' && row?.writes.longest !== undefined && row.writes.longest.margin === undefined;
  const hasEnded = isLasting(before) && !isLasting(after);
  expect(costOf(after)).toBeLessThan(hasEnded ? Number.POSITIVE_INFINITY : 0.75 * costOf(before));
});
