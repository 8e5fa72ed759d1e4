/** Observes all stores and stubs of a running service, and says what it cannot see. */

import { serviceOf } from '../../core/faults/topology.ts';
import type { Connection } from '../../core/model/target.ts';
import type { DataMask } from '../../core/secrets/data.ts';
import { errorMessage } from '../../core/util/errors.ts';
import { type StoreKind, storesIn } from '../stores/find.ts';
import { observeMongodb } from './mongodb.ts';
import { observeMysql } from './mysql.ts';
import { observePostgres } from './postgres.ts';
import { observeProvider, type Provider } from './providers.ts';
import { observeRedis } from './redis.ts';
import { type Change, joined, type Observe, type Source, unobservable } from './source.ts';
import { unpacked } from './unpack.ts';

const observers: Readonly<Record<StoreKind, Observe>> = {
  postgres: observePostgres,
  mysql: observeMysql,
  mongodb: observeMongodb,
  redis: observeRedis,
};

export interface Changes {
  readonly stores: readonly Change[];
  /** What requests have left at a stub, or removed. */
  readonly providers: readonly Change[];
}

export interface Observer extends Pick<Provider, 'mayOnlyRead'> {
  /** The columns that are filled from a sequence, such as `orders.id`. */
  readonly sequences: ReadonlySet<string>;
  /** The services and hosts that are observed. */
  readonly observed: ReadonlySet<string>;
  /** Sentences about how, and about the settings that were changed. */
  readonly account: readonly string[];
  /** What could not be observed, and why. */
  gaps(): readonly string[];
  /** Takes an answer apart and masks its secrets, as `drain` does with rows. */
  readonly safe: DataMask;
  /** The changes since the last call. */
  drain(): Promise<Changes>;
  /** Whether a connection to a store is known to wait for a lock. */
  isBlocked(): Promise<boolean>;
  close(): void;
}

export async function observe(connection: Connection, mask: DataMask): Promise<Observer> {
  const { stack, stubs } = connection;
  const sources = new Map<string, Source>();
  const failures: string[] = [];
  const closers: (() => void)[] = [];
  for (const store of storesIn(stack?.containers ?? new Map())) {
    if (store.password) stack?.learnSecret(store.password);
    try {
      const opened = (close: () => void): void => void closers.push(close);
      sources.set(store.node, await observers[store.kind](store, connection.address(store.node, store.port), opened));
    } catch (error) {
      failures.push(`${store.node} (${errorMessage(error)})`);
    }
  }
  const all = [...sources.values()];
  const stores = joined(all);
  const stubbed = stubs?.hosts.map((host) => observeProvider(stubs, host)) ?? [];
  const providers = (): readonly Change[] => stubbed.flatMap(({ drain }) => drain());
  const safe: DataMask = (value, table) => mask(unpacked(value), table);
  const allSafe = (changes: readonly Change[]): readonly Change[] =>
    changes.map((change) => ({ ...change, row: safe(change.row, change.table) }));
  // The calls of earlier requests may quote the secrets that they have left behind.
  allSafe([...providers(), ...(await stores.drain())]);
  return {
    observed: new Set([...[...sources.keys()].map(serviceOf), ...(stubs?.hosts ?? [])]),
    account: [...sources].map(([node, { method, altered = [] }]) => {
      const changed = altered.length === 0 ? '' : `, with these changes to the run's copy: ${altered.join(', ')}`;
      return `Observed ${node} by ${method || 'nothing, as it has no tables'}${changed}.`;
    }),
    gaps: () => [...failures, ...(stores.unseen ?? [])],
    drain: async () => ({ stores: allSafe(await stores.drain().catch(unobservable)), providers: allSafe(providers()) }),
    safe,
    sequences: new Set(stores.sequences),
    mayOnlyRead: (table) => stubbed.some(({ mayOnlyRead }) => mayOnlyRead(table)),
    isBlocked: async () =>
      (await Promise.all(all.map((source) => source.isBlocked?.().catch(unobservable)))).includes(true),
    close() {
      for (const close of closers) close();
    },
  };
}
