/** Observes all stores and stubs of a running service, and says what it cannot see. */

import { serviceOf } from '../../core/faults/topology.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Controls } from '../../core/model/driver.ts';
import type { Connection } from '../../core/model/target.ts';
import type { DataMask } from '../../core/secrets/data.ts';
import { errorMessage } from '../../core/util/errors.ts';
import { type Store, type StoreKind, storesIn } from '../../service/stores/find.ts';
import { observeMongodb } from './mongodb.ts';
import { observeMysql } from './mysql.ts';
import { observePostgres } from './postgres.ts';
import { observeProvider, type Provider } from './providers.ts';
import { observeRedis } from './redis.ts';
import { isLockTimeout, type Mark, NotRewound, type Rewinder, type RewindOptions } from './rewind.ts';
import { markAll, restoreAll, rewinderFor, rewindersBesideStores } from './rewinding/stack.ts';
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
  /** Whether there is a gap other than the rows that `TRUNCATE` has removed. */
  hasLastingGap(): boolean;
  /** The stores that could not be observed at all. */
  readonly failed: ReadonlySet<string>;
  /** Takes an answer apart and masks its secrets, as `drain` does with rows. */
  readonly safe: DataMask;
  /** The changes since the last call. */
  drain(): Promise<Changes>;
  /** Whether a connection to a store is known to wait for a lock. */
  isBlocked(): Promise<boolean>;
  /** The present state of everything. The first call reads all rows. It takes nothing from the next `drain`. */
  mark(): Promise<Mark>;
  /**
   * Goes to any mark, earlier or later. Nothing is left to `drain` afterwards.
   *
   * @throws NotRewound, after which another rewind may still succeed
   */
  rewind(mark: Mark, options: RewindOptions): Promise<void>;
  /** Whether a file of the application may have changed since the last mark or rewind. Files are not compared. */
  hasChangedFiles(): Promise<boolean>;
  /** What a rewind cannot put back, and why. Known from the first mark on. */
  unrewound(): readonly string[];
  close(): void;
}

interface Observed {
  readonly store: Store;
  source: Source;
  /** Closes the connections of its first source. */
  close(): void;
}

/** @param sleep with it, a store that is still starting is waited for */
export async function observe(connection: Connection, mask: DataMask, sleep?: Controls['sleep']): Promise<Observer> {
  const { stack, stubs } = connection;
  const all: Observed[] = [];
  const failures = new Map<string, string>();
  for (const store of storesIn(stack?.containers ?? new Map())) {
    if (store.password) stack?.learnSecret(store.password);
    const observed = await observeStore(store, connection, sleep);
    if (typeof observed === 'string') failures.set(store.node, `${store.node} (${observed})`);
    else all.push(observed);
  }
  const closers = all.map(({ close }) => close);
  const stores = (): Source => joined(all.map(({ source }) => source));
  const stubbed = stubs?.hosts.map((host) => observeProvider(stubs, host)) ?? [];
  const providers = (): readonly Change[] => stubbed.flatMap(({ drain }) => drain());
  const safe: DataMask = (value, table) => mask(unpacked(value), table);
  const allSafe = (changes: readonly Change[]): readonly Change[] =>
    changes.map((change) => ({ ...change, row: safe(change.row, change.table) }));
  // The calls of earlier requests may quote the secrets that they have left behind.
  allSafe([...providers(), ...(await stores().drain())]);

  const sequences = new Set(stores().sequences);
  /** The last changes of the sources that rewinders have replaced. */
  const handedOver: (readonly Change[])[] = [];
  let parts: ReadonlyMap<string, Rewinder> | undefined;
  async function drain(): Promise<Changes> {
    const changes = [...handedOver.splice(0).flat(), ...(await stores().drain().catch(unobservable))];
    for (const part of parts?.values() ?? []) for (const column of part.sequences?.() ?? []) sequences.add(column);
    return { stores: allSafe(changes), providers: allSafe(providers()) };
  }
  async function openParts(): Promise<ReadonlyMap<string, Rewinder>> {
    if (stack?.own === undefined) return new Map();
    const opened = await rewindersBesideStores(connection, stubbed);
    for (const observed of all) {
      const rewinder = await rewinderFor(observed.store, connection, (close) => void closers.push(close));
      opened.set(observed.store.node, rewinder);
      if (rewinder.source === undefined) continue;
      await rewinder.source.drain().catch(unobservable);
      handedOver.push(await observed.source.drain().catch(unobservable));
      observed.close();
      observed.source = rewinder.source;
    }
    return opened;
  }
  const lastingGaps = (): string[] => [...failures.values(), ...(stores().unseen ?? [])];
  const truncations = (): string[] =>
    (stores().truncated ?? []).map((table) => `the rows that \`TRUNCATE\` removed from \`${table}\``);
  const inTurn = createQueue();
  return {
    observed: new Set([...all.map(({ store }) => serviceOf(store.node)), ...(stubs?.hosts ?? [])]),
    account: all.map(({ store, source: { method, altered = [] } }) => {
      const changed = altered.length === 0 ? '' : `, with these changes to the run's copy: ${altered.join(', ')}`;
      return `Observed ${store.node} by ${method || 'nothing, as it has no tables'}${changed}.`;
    }),
    gaps: () => [...lastingGaps(), ...truncations()],
    hasLastingGap: () => lastingGaps().length > 0,
    failed: new Set(failures.keys()),
    drain: () => inTurn(drain),
    safe,
    sequences,
    mayOnlyRead: (table) => stubbed.some(({ mayOnlyRead }) => mayOnlyRead(table)),
    isBlocked: () =>
      inTurn(async () =>
        (await Promise.all(all.map(({ source }) => source.isBlocked?.().catch(unobservable)))).includes(true),
      ),
    mark: () =>
      inTurn(async () => {
        parts ??= await openParts();
        return markAll(parts);
      }),
    rewind: (mark, options) =>
      inTurn(async () => {
        if (stack?.own === undefined) throw new NotRewound('only containers can be rewound');
        // The calls may quote the secrets in the rows that are about to go.
        await drain().catch((error: Error) => {
          // The restore meets the same lock, and names its store.
          if (!isLockTimeout(error.cause)) throw error;
        });
        await restoreAll(mark, options);
        // The mask learns the secrets in these rows too, which renames may have changed.
        await drain();
      }),
    hasChangedFiles: () =>
      inTurn(async () => {
        const answers = await Promise.all([...(parts?.values() ?? [])].map((part) => part.hasChangedFiles?.()));
        return answers.includes(true);
      }),
    unrewound: () => [...failures.values(), ...[...(parts?.values() ?? [])].flatMap((part) => part.unrewound())],
    close() {
      for (const close of closers) close();
    },
  };
}

const storeStart = { timeout: seconds(60), every: milliseconds(250) };
const stillStarting = /terminated|ECONN|EPIPE|starting up|shutting down|connection (lost|.*closed)|LOADING/i;

/** Resolves to the reason if it cannot be observed. A store without a health check may still be starting. */
async function observeStore(
  store: Store,
  connection: Connection,
  sleep?: Controls['sleep'],
): Promise<Observed | string> {
  const deadline = sleep && connection.now() + storeStart.timeout;
  for (;;) {
    const closers: (() => void)[] = [];
    const close = (): void => {
      for (const closeOne of closers.splice(0)) closeOne();
    };
    try {
      const address = connection.address(store.node, store.port);
      return { store, close, source: await observers[store.kind](store, address, (one) => void closers.push(one)) };
    } catch (error) {
      close();
      const reason = errorMessage(error);
      if (deadline === undefined || connection.now() > deadline || !stillStarting.test(reason)) return reason;
    }
    await sleep?.(storeStart.every);
  }
}

/** Returns a function that runs each action after those before it have ended. */
function createQueue(): <Result>(action: () => Promise<Result>) => Promise<Result> {
  let last: Promise<unknown> = Promise.resolve();
  return (action) => {
    const result = last.then(action);
    last = result.catch(() => {});
    return result;
  };
}
