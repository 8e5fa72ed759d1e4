/** An unsafe and a safe stack of each family. `safe.yaml` follows the advice that `compose.yaml` gets. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { SuiteResult } from '#targets/catalogue/results';
import { type OfficialImage, provideImages } from '../examples/images.ts';
import { run } from '../testing/program.ts';

export interface Stack {
  readonly images: readonly OfficialImage[];
  /** The tests that the unsafe stack fails, each with a setting that it names. */
  readonly fails: Readonly<Record<string, string>>;
  readonly password?: string;
}

export const stacks = {
  postgres: {
    images: ['postgres:15', 'node:lts-slim'],
    fails: { 'postgres/leader-dies': 'synchronous_standby_names' },
    password: 'k7-primary-Zq',
  },
  mysql: {
    images: ['mysql:9.6'],
    fails: { 'mysql/leader-dies': 'rpl_semi_sync_source_enabled' },
    password: 'm4-root-Xw',
  },
  redis: {
    images: ['redis:7'],
    fails: { 'cache/restart': 'appendonly', 'cache/power-loss': 'appendfsync' },
    password: 'r9-cache-Vt',
  },
  mongodb: { images: ['mongo:8'], fails: { 'mongodb/leader-cut-off': 'defaultWriteConcern' } },
  kafka: {
    images: ['apache/kafka:4.3.1'],
    fails: { 'broker/recreate': 'log.dirs', 'broker/power-loss': 'log.flush.interval.messages' },
  },
  nats: { images: ['nats:2'], fails: { 'nats/power-loss': 'sync_interval' }, password: 'n2-shop-Hs' },
  rabbitmq: { images: ['rabbitmq:4.2'], fails: { 'queue/recreate': 'hostname' }, password: 'q5-shop-Lm' },
  etcd: { images: ['quay.io/coreos/etcd:v3.4.23'], fails: { 'etcd/recreate': 'data-dir' } },
  zookeeper: { images: ['zookeeper:3.8'], fails: { 'zookeeper/recreate': 'dataLogDir' } },
  consul: { images: ['consul:1.7.3'], fails: { 'consul1/restart': '-dev' } },
} satisfies Record<string, Stack>;

/** Further topologies, each with what the survey must say of it. */
export const topologies = {
  pgbouncer: { images: ['postgres:15', 'edoburu/pgbouncer:1.18.0'], says: 'enter at pooler' },
  patroni: { images: ['patroni:3.1'], says: 'a primary and 1 replica under Patroni' },
  galera: { images: ['mariadb:10.11'], says: 'a Galera cluster of 3' },
  'group-replication': { images: ['mysql:9.6'], says: 'a replication group of 3' },
  sentinel: { images: ['redis:7'], says: 'enter at sentinel1, sentinel2, sentinel3' },
  'redis-cluster': { images: ['redis:7'], says: 'a cluster of 3 primaries and 3 replicas' },
  'kafka-cluster': { images: ['apache/kafka:4.3.1'], says: 'Kafka, 3 brokers' },
  'kafka-zookeeper': { images: ['apache/kafka:3.9.1', 'zookeeper:3.8'], says: 'Kafka, one broker' },
  'rabbitmq-cluster': { images: ['rabbitmq:4.2'], says: 'a cluster of 3' },
} satisfies Record<string, Pick<Stack, 'images'> & { says: string }>;

export type StackName = keyof typeof stacks | keyof typeof topologies;

export const safe = ['--compose', 'compose.yaml', '--compose', 'safe.yaml'];

/** A copy of the stack's folder, for one test. */
export async function folderOf(name: StackName): Promise<string> {
  await provideImages({ ...stacks, ...topologies }[name].images);
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-databases-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(new URL(`./stacks/${name}`, import.meta.url), folder, { recursive: true });
  return folder;
}

export async function runStack(folder: string, words: readonly string[] = []) {
  const { code, out, err } = await run(['run', ...words, '--results', 'out'], folder);
  if (code !== 0 && code !== 1) throw new Error(`exit code ${code}:\n${err}\n${out}`);
  const read = (name: string): string => readFileSync(join(folder, 'out', name), 'utf8');
  const { findings } = JSON.parse(read('result.json')) as SuiteResult;
  const failed = findings.filter(({ outcome }) => outcome === 'FAIL');
  const settings = failed.map(({ pattern, tests }) => [
    pattern.id,
    tests
      .flatMap(({ costs }) => costs?.rows ?? [])
      .flatMap(({ advice = [] }) => advice.map((one) => one.setting?.name)),
  ]);
  return {
    code,
    out,
    err,
    /** The table of the first test. */
    costs: findings[0]?.tests[0]?.costs?.rows ?? [],
    /** The settings that each failed test names. */
    settings: Object.fromEntries(settings),
    /** All that was printed or stored. */
    everything: [out, err, ...readdirSync(join(folder, 'out')).map(read)].join('\n'),
  };
}
