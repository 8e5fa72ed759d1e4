/** Brings back the collections and views that a fixture has dropped, with their options and indexes. */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { CollectionInfo, Db, Document } from 'mongodb';
import { lockTimeoutSeconds } from './session.ts';

export interface Collection extends CollectionInfo {
  readonly database: Db;
}

/** A collection from its creation until it is dropped. A copy that a rewind has made counts as the same. */
interface Definition {
  readonly collection: Collection;
  readonly firstMark: number;
  /** The latest. An application may create an index on first use, and would not do so again. */
  indexes: readonly Document[];
}

export const maxTimeMS = lockTimeoutSeconds * 1000;

/**
 * @param list gives the present collections and views by their full names
 * @param redefined receives those whose indexes or options have changed
 */
export function collectionMarks(
  list: () => Promise<ReadonlyMap<string, Collection>>,
  redefined: Set<string>,
): () => Promise<() => Promise<void>> {
  const definitions = new Map<string, Definition>();
  let marks = 0;
  let latest: ReadonlyMap<string, Definition> = new Map();

  async function define([table, collection]: [string, Collection]): Promise<[string, Definition]> {
    const indexes = await indexesOf(collection);
    const definition = definitions.get(idOf(collection)) ?? { collection, firstMark: marks, indexes };
    if (!isSame(definition, collection, indexes)) redefined.add(table);
    definitions.set(idOf(collection), definition);
    definition.indexes = indexes;
    return [table, definition];
  }
  async function restore(wanted: ReadonlyMap<string, Definition>, mark: number): Promise<void> {
    const missing = new Map(wanted);
    const present = [...(await list())];
    await Promise.all(present.filter(([, collection]) => definitions.has(idOf(collection))).map(define));
    for (const [table, collection] of present) {
      const definition = definitions.get(idOf(collection));
      const wasDropped = definition !== undefined && definition.firstMark <= mark;
      if (definition !== undefined && definition === wanted.get(table)) missing.delete(table);
      else if (wanted.has(table) || wasDropped || collection.type === 'view')
        await collection.database.command({ drop: collection.name, maxTimeMS });
    }
    for (const [table, definition] of missing) {
      const { database, options } = definition.collection;
      const name = table.slice(database.databaseName.length + 1);
      const indexes = definition.indexes.filter((index) => index.name !== '_id_' && !index.clustered);
      await database.command({ create: name, ...options, maxTimeMS });
      if (indexes.length > 0) await database.command({ createIndexes: name, indexes, maxTimeMS });
      definitions.set(idOf((await list()).get(table) as Collection), definition);
    }
  }
  return async () => {
    const mark = ++marks;
    const present = await Promise.all([...(await list())].map(define));
    // Marks share one copy for as long as the collections stay.
    if (present.length !== latest.size || present.some(([table, one]) => latest.get(table) !== one))
      latest = new Map(present);
    const wanted = latest;
    return () => restore(wanted, mark);
  };
}

/** A view has no UUID, and is nothing but its definition. */
const idOf = ({ info, database, name, options }: Collection): string =>
  info?.uuid?.toString('hex') ?? inspect([database.databaseName, name, options], { depth: null, maxArrayLength: null });

const indexesOf = async ({ type, database, name }: Collection): Promise<readonly Document[]> =>
  type === 'view' ? [] : database.collection(name).listIndexes({ maxTimeMS }).toArray();

const isSame = (definition: Definition, { options }: Collection, indexes: readonly Document[]): boolean =>
  isDeepStrictEqual([definition.collection.options, new Set(definition.indexes)], [options, new Set(indexes)]);
