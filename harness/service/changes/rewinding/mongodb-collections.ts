/** Brings back the collections that a fixture has dropped, with their options and indexes. */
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

/** @param list gives the present collections by their full names */
export function collectionMarks(
  list: () => Promise<ReadonlyMap<string, Collection>>,
): () => Promise<() => Promise<void>> {
  const definitions = new Map<string, Definition>();
  const idOf = (collection?: Collection): string => collection?.info?.uuid?.toString('hex') ?? '';
  let marks = 0;
  let latest: ReadonlyMap<string, Definition> = new Map();

  async function define([table, collection]: [string, Collection]): Promise<[string, Definition]> {
    const definition = definitions.get(idOf(collection)) ?? { collection, firstMark: marks, indexes: [] };
    definitions.set(idOf(collection), definition);
    definition.indexes = await collection.database.collection(collection.name).listIndexes({ maxTimeMS }).toArray();
    return [table, definition];
  }
  async function restore(wanted: ReadonlyMap<string, Definition>, mark: number): Promise<void> {
    const missing = new Map(wanted);
    for (const [table, collection] of await list()) {
      const definition = definitions.get(idOf(collection));
      const wasDropped = definition !== undefined && definition.firstMark <= mark;
      if (definition === wanted.get(table)) missing.delete(table);
      else if (wanted.has(table) || wasDropped) await collection.database.command({ drop: collection.name, maxTimeMS });
    }
    for (const [table, definition] of missing) {
      const { database, options } = definition.collection;
      const name = table.slice(database.databaseName.length + 1);
      const indexes = definition.indexes.filter((index) => index.name !== '_id_' && !index.clustered);
      await database.command({ create: name, ...options, maxTimeMS });
      if (indexes.length > 0) await database.command({ createIndexes: name, indexes, maxTimeMS });
      definitions.set(idOf((await list()).get(table)), definition);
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
