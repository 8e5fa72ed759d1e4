/** The rows and columns of `exit-codes.txt`: a value for each setting, and a command for each kind of test and world. */
import { atMostOnce, defineService, flow, lock } from '#api/index';
import type { SettingName } from '#controller/options/options';
import type { Target } from '#harness/core/model/target';
import { targets as builtIn } from '#targets/catalogue';

export const commands: Readonly<Record<string, string>> = {
  flaw: 'run consensus/split-brain -w sim',
  FLAW: 'run consensus/split-brain -w docker',
  syst: 'run redis/consistency -w sim',
  SYST: 'run redis/consistency -w docker',
  load: 'run shop/kill -w sim',
  LOAD: 'run shop/kill -w docker',
  cont: 'run locks -w sim',
  CONT: 'run locks -w docker',
  FIXD: 'run locks/double-grant -w docker',
  STEP: 'run vitess/reshard -w docker',
  VITE: 'run vitess -w docker',
  race: 'run shop/races -w sim',
  RACE: 'run shop/races -w docker',
  cpts: 'run shop/crash-points -w sim',
  'L+R': 'run shop/kill shop/races -w docker',
  'L+C': 'run shop/kill locks -w docker',
  'R+C': 'run shop/races locks -w docker',
  'f+l': 'run consensus/split-brain shop/kill -w sim',
  CMD: 'run shop -- npm test',
  CONF: 'run redis --system-config redis.conf',
  prog: 'run -w process --bin cat --workload lin-kv',
  crsh: 'crash shop -w sim',
  CRSH: 'crash shop -w docker',
  rply: 'replay shop/kill --seed 1 -w sim',
  RPLY: 'replay shop/kill --seed 1 -w docker',
  rplc: 'replay locks/generated --seed 1 -w sim',
};

/** `true` is a switch. The world is a part of each command, and `--compose` would replace its tests. */
export const values: Readonly<Record<Exclude<SettingName, 'world' | 'compose'>, string | true>> = {
  grep: '.',
  scenario: 'generated',
  variant: 'fixed',
  set: 'appendfsync=always',
  lastFailed: true,
  shard: '1/2',
  writes: 'acks=1',
  maxLoss: '5s',
  maxDowntime: '40s',
  login: 'app:secret',
  clientCert: 'client.pem',
  duration: '5s',
  rate: '5',
  concurrency: '2',
  nodes: '3',
  workload: 'register',
  nemesis: 'kill',
  faultPlan: 'light',
  point: 'buy',
  action: 'buy',
  points: '2',
  budget: '1h',
  list: true,
  keepGoing: true,
  allowSuiteFailure: true,
  seed: '1',
  seeds: '2',
  search: '1s',
  shrinkFor: '1s',
  skipCoverage: true,
  guided: true,
  sabotage: true,
  stopEarly: true,
  bail: true,
  workers: '1',
  image: 'app:2',
  against: 'app:0',
  systemConfig: 'redis.conf',
  repeat: '2',
  build: true,
  offline: true,
  allowAddress: '192.0.2.1',
  keepCluster: true,
  reporter: 'line',
  json: true,
  out: 'out',
  results: 'results',
  nights: 'nights',
  keep: '2',
  histories: 'all',
  verbose: true,
  failOn: 'unknown',
  bin: 'cat',
  consistency: 'serializable',
  availability: 'total',
  expect: 'median<1s',
  latency: '5',
  latencyDist: 'uniform',
  topology: 'line',
  nemesisInterval: '5',
  keyCount: '2',
  maxTxnLength: '2',
  maxWritesPerKey: '2',
  lowerCommits: 'ignore',
  logStderr: true,
};

export type Values = Partial<typeof values>;

/** Settings at their defaults, and settings that exclude each other. */
export const specialCases: readonly Values[] = [
  { repeat: '1' },
  { variant: 'both' },
  { topology: 'grid' },
  { list: true, budget: '1h' },
  { list: true, keepGoing: true },
  { list: true, build: true },
  { list: true, nights: 'nights' },
  { point: 'buy', action: 'buy' },
  { sabotage: true, shard: '1/2' },
];

const container = () => ({ image: 'app:1', ports: [8080] });

const shop = defineService({
  name: 'shop',
  container,
  programs: {},
  actions: { buy: flow().step('pay', ({ key, post }) => post(`/orders/${key}`)) },
  invariants: [atMostOnce('charged', { action: 'buy.pay', read: async () => [] })],
});

const locks = defineService({
  name: 'locks',
  container,
  programs: {},
  implements: lock({
    lease: '4s',
    freedWithin: '5s',
    survives: 'nothing',
    client: { acquire: ({ post }) => post('/acquire'), release: ({ post }) => post('/release') },
  }),
});

export const ownTargets: readonly Target[] = [shop, locks];

export const builtInTargets = { consensus: builtIn.consensus, redis: builtIn.redis, vitess: builtIn.vitess };
