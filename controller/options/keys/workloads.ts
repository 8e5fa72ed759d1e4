/** The options of the general workloads, and the functions of their clients. */
import { checkedElsewhere, type Fields, type Shape, shapeOf } from '#harness/config-keys';
import type { HttpClient } from '#harness/service/http/client';
import type { ClientProgramOptions } from '#harness/worlds/process/client-program';
import type { AppendOptions } from '#workloads/append';
import type { BankOptions } from '#workloads/bank';
import type { CallsOptions } from '#workloads/calls';
import type { CounterOptions } from '#workloads/counters';
import type { DeliveriesOptions } from '#workloads/deliveries';
import type { EchoOptions } from '#workloads/echo';
import type { GossipOptions } from '#workloads/gossip';
import type { workloads } from '#workloads/index';
import type { KafkaOptions } from '#workloads/kafka';
import type { TransactionOptions } from '#workloads/lib/txn-steps';
import type { LinKvOptions } from '#workloads/lin-kv';
import type { LockOptions } from '#workloads/lock';
import type { LockPairsOptions } from '#workloads/lock-pairs';
import type { PublishOptions } from '#workloads/publish';
import type { RegisterOptions } from '#workloads/register';
import type { ReplicatedSetOptions } from '#workloads/replicated-set';
import type { RowsOptions } from '#workloads/rows';
import type { SetOptions } from '#workloads/set';
import type { UniqueIdsOptions } from '#workloads/unique-ids';

interface WorkloadKeys {
  readonly actions: readonly string[];
  readonly options: readonly string[];
}

/** What `httpClient` and `clientProgram` keep of their arguments. */
type Client = Pick<HttpClient, 'given'> & { readonly programOptions?: ClientProgramOptions };

export const workloadOptionsOf = (names: readonly string[]): Shape => shapeForAll(names, 'options');

/** The clients by workload. One client may serve several workloads. */
export const clients: Shape = (value, path) => {
  const all = Object.entries<Client | undefined>(Object(value));
  return all.flatMap(([name, client]) => {
    const actions = client?.given?.actions;
    const served = all.filter(([, other]) => other?.given?.actions === actions).map(([workload]) => workload);
    return [
      ...shapeForAll(served, 'actions')(actions, `${path}.${name}`),
      ...programOptions(client?.programOptions, `${path}.${name}`),
    ];
  });
};

/** Any other workload may read any key. */
function shapeForAll(names: readonly string[], kind: keyof WorkloadKeys): Shape {
  const known = Object.entries(workloadKeys).filter(([name]) => names.includes(name));
  if (known.length < names.length) return checkedElsewhere;
  return shapeOf<Record<string, 0>>(Object.fromEntries(known.flatMap(([, keys]) => keys[kind]).map((key) => [key, 0])));
}

const programOptions = shapeOf<ClientProgramOptions>({
  shared: 0,
  port: 0,
  address: 0,
  timeoutMs: 0,
  folder: 0,
  log: 0,
});

const keysOf = <Options>(actions: readonly string[], options: Fields<Options>): WorkloadKeys => ({
  actions,
  options: Object.keys(options),
});

const finalReads = { convergeWithinMs: 0 } as const;
const skewed = { ...finalReads, distribution: 0, exponent: 0, hotShare: 0 } as const;
const keyed = { ...skewed, keys: 0, operationsPerKey: 0, readShare: 0, boundaryShare: 0, aimedReads: 0 } as const;
const register = { ...keyed, casShare: 0, valueRange: 0, revisit: 0, consistency: 0, staleWithinMs: 0 } as const;
const append = { ...keyed, linearizable: 0, lossWithinMs: 0 } as const;
const transaction = {
  ...skewed,
  keys: 0,
  writesPerKey: 0,
  minLength: 0,
  maxLength: 0,
  readShare: 0,
  consistency: 0,
  readOnlyClients: 0,
} as const;
const gossip = { ...finalReads, readShare: 0, steadyMs: 0 } as const;
const counter = { ...gossip, largest: 0 } as const;
const locks = { ...finalReads, keys: 0, ttlMs: 0, holder: 0, resource: 0 } as const;

const workloadKeys: Readonly<Record<keyof typeof workloads, WorkloadKeys>> = {
  register: keysOf<RegisterOptions>(['read', 'write', 'cas'], register),
  append: keysOf<AppendOptions>(['append', 'read'], append),
  rows: keysOf<RowsOptions>(['write', 'read', 'find'], {
    ...skewed,
    rows: 0,
    readShare: 0,
    findShare: 0,
    removeShare: 0,
    boundaryShare: 0,
  }),
  bank: keysOf<BankOptions>(['transfer', 'read'], {
    ...finalReads,
    accounts: 0,
    readShare: 0,
    most: 0,
    mayBeNegative: 0,
    boundaryShare: 0,
    selfTransfers: 0,
  }),
  set: keysOf<SetOptions>(['add', 'read'], append),
  'replicated-set': keysOf<ReplicatedSetOptions>(['add', 'read'], finalReads),
  deliveries: keysOf<DeliveriesOptions>(['add', 'read'], { atLeastOnce: 0, quietMs: 0 }),
  calls: keysOf<CallsOptions>(['call'], { from: 0, to: 0, badShare: 0 }),
  publish: keysOf<PublishOptions>(['publish', 'effects'], {
    ...skewed,
    keys: 0,
    producer: 0,
    consumer: 0,
    readShare: 0,
  }),
  lock: keysOf<LockOptions>(['acquire', 'write', 'release', 'read'], {
    ...locks,
    ...skewed,
    boundaryShare: 0,
    strayShare: 0,
    writes: 0,
  }),
  'lock-pairs': keysOf<LockPairsOptions>(['acquire', 'write', 'release', 'read'], { ...locks, ordered: 0 }),
  'txn-list-append': keysOf<TransactionOptions>(['txn'], transaction),
  'txn-rw-register': keysOf<TransactionOptions>(['txn'], transaction),
  echo: keysOf<EchoOptions>(['echo'], finalReads),
  'unique-ids': keysOf<UniqueIdsOptions>(['generate'], finalReads),
  broadcast: keysOf<GossipOptions>(['broadcast', 'read'], gossip),
  'g-set': keysOf<GossipOptions>(['add', 'read'], gossip),
  'g-counter': keysOf<CounterOptions>(['add', 'read'], counter),
  'pn-counter': keysOf<CounterOptions>(['add', 'read'], counter),
  'lin-kv': keysOf<LinKvOptions>(['read', 'write', 'cas'], { ...register, readOnlyClients: 0 }),
  kafka: keysOf<KafkaOptions>(['send', 'poll', 'assign', 'commit'], {
    ...skewed,
    keys: 0,
    writesPerKey: 0,
    retains: 0,
    readCommits: 0,
    lowerCommits: 0,
  }),
};
