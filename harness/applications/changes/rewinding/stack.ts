/** Marks and rewinds all parts of a running stack together. */
import type { Connection } from '#harness/core/model/target';
import { type Store, type StoreKind, storesIn } from '#harness/service/stores/find';
import { applicationIn } from '../application.ts';
import type { Provider } from '../providers.ts';
import {
  BlockedByLock,
  isLockTimeout,
  leaving,
  type Mark,
  NotRewound,
  type Restore,
  type Rewinder,
  type RewindOptions,
  reasonOf,
} from '../rewind.ts';
import { rewindFiles } from './files.ts';
import { rewindMongodb } from './mongodb.ts';
import { rewindMysql } from './mysql.ts';
import { rewindPostgres } from './postgres.ts';
import { rewindRedis } from './redis.ts';
import type { OpenRewinder, OwnStore } from './session.ts';
import { rewindStubs } from './stubs.ts';

const rewinders: Readonly<Record<StoreKind, OpenRewinder>> = {
  postgres: rewindPostgres,
  mysql: rewindMysql,
  mongodb: rewindMongodb,
  redis: rewindRedis,
};

/** A store that cannot be followed is named, and fails every rewind: a try on top of another's rows would mislead. */
export async function rewinderFor(store: Store, { stack }: Connection, opened: OwnStore['opened']): Promise<Rewinder> {
  try {
    const container = stack?.own?.(store.node);
    if (container === undefined) throw new NotRewound('it is not a container of this run');
    const rewinder = await rewinders[store.kind]({ store, container, opened });
    await rewinder.source?.drain();
    return rewinder;
  } catch (error) {
    return { mark: () => Promise.reject(error), unrewound: () => [`${store.node} (${reasonOf(error)})`] };
  }
}

/** By the names that errors give them. */
export async function rewindersBesideStores(
  connection: Connection,
  providers: readonly Provider[],
): Promise<Map<string, Rewinder>> {
  const { stack, stubs, nodes } = connection;
  const parts = new Map<string, Rewinder>();
  const application = applicationIn(connection);
  const stores = storesIn(stack?.containers ?? new Map()).map(({ node }) => node);
  for (const [node, { once }] of stack?.containers ?? []) {
    if (once === true || stores.includes(node)) continue;
    if (!application.includes(node)) parts.set(node, leaving(`${node}, which is not a supported store`));
    else if (!nodes.includes(node))
      parts.set(node, leaving(`the memory of ${node}, which is not in \`nodes\` and so is never restarted`));
  }
  if (stubs?.memory !== undefined && providers.length > 0) parts.set('the stubs', rewindStubs(stubs.memory, providers));
  for (const folder of (await stack?.ownFolders?.(application)) ?? [])
    parts.set(`the files under \`${folder.path}\` of ${folder.node}`, await rewindFiles(folder));
  return parts;
}

/** Never rejects. If a part cannot be read, rewinding to this mark says so. */
export async function markAll(parts: ReadonlyMap<string, Rewinder>): Promise<Mark> {
  const restores = [...parts].map(async ([name, { mark }]): Promise<Restore> => {
    const restore = await mark().catch(
      (error: unknown): Restore =>
        () =>
          Promise.reject(error),
    );
    return (options) =>
      restore(options).catch((error: unknown) => {
        const message = `${name} could not be rewound: ${reasonOf(error)}`;
        throw isLockTimeout(error) ? new BlockedByLock(message) : new NotRewound(message);
      });
  });
  return { restores: await Promise.all(restores) };
}

/** Waits for all parts even if one fails, so that no write is left in progress. */
export async function restoreAll({ restores }: Mark, options: RewindOptions): Promise<void> {
  for (const result of await Promise.allSettled(restores.map((restore) => restore(options))))
    if (result.status === 'rejected') throw result.reason;
}
