/** Marks and rewinds all parts of a running stack together. */
import type { Connection } from '../../../core/model/target.ts';
import type { Store, StoreKind } from '../../stores/find.ts';
import { type Mark, NotRewound, type Restore, type Rewinder, type RewindOptions, reasonOf } from '../rewind.ts';
import { rewindMongodb } from './mongodb.ts';
import { rewindMysql } from './mysql.ts';
import { rewindPostgres } from './postgres.ts';
import { rewindRedis } from './redis.ts';
import type { OpenRewinder, OwnStore } from './session.ts';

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
        throw new NotRewound(`${name} could not be rewound: ${reasonOf(error)}`);
      });
  });
  return { restores: await Promise.all(restores) };
}

/** Waits for all parts even if one fails, so that no write is left in progress. */
export async function restoreAll({ restores }: Mark, options: RewindOptions): Promise<void> {
  for (const result of await Promise.allSettled(restores.map((restore) => restore(options))))
    if (result.status === 'rejected') throw result.reason;
}
