/** Observes MongoDB by snapshots of the collections whose hash has changed. Change streams would need a replica set. */

import type { Db, MongoClient } from 'mongodb';
import type { Json } from '../../core/model/types.ts';
import { library } from '../../service/library.ts';
import type { Store } from '../../service/stores/find.ts';
import { maxRows, snapshots } from './snapshots.ts';
import type { Observe } from './source.ts';

const ownDatabases = ['admin', 'config', 'local'];

export function mongoClient({ user: username, password = '' }: Store, address: string): MongoClient {
  const { MongoClient } = library<typeof import('mongodb')>('mongodb');
  return new MongoClient(`mongodb://${address}`, {
    directConnection: true,
    serverSelectionTimeoutMS: 10_000,
    ...(username !== undefined && { auth: { username, password } }),
  });
}

export async function databasesOf(client: MongoClient): Promise<readonly Db[]> {
  const { databases } = await client.db().admin().listDatabases({ nameOnly: true });
  return databases.filter(({ name }) => !ownDatabases.includes(name)).map(({ name }) => client.db(name));
}

export const observeMongodb: Observe = async (store, address, opened) => {
  const client = mongoClient(store, address);
  opened(() => void client.close().catch(() => {}));
  return snapshots({
    async versions(skipped) {
      const versions = new Map<string, string>();
      for (const database of await databasesOf(client)) {
        const { collections } = await database.command({ dbHash: 1 });
        for (const [collection, hash] of Object.entries(collections))
          versions.set(`${database.databaseName}.${collection}`, String(hash));
      }
      return new Map([...versions].filter(([table]) => !skipped.has(table)));
    },
    async rows(table) {
      const [database, ...collection] = table.split('.');
      const documents = await client
        .db(database)
        .collection(collection.join('.'))
        .find({}, { limit: maxRows + 1 })
        .toArray();
      return JSON.parse(JSON.stringify(documents)) as readonly Json[];
    },
  });
};
