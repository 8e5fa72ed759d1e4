/** Observes MongoDB by snapshots of the collections whose hash has changed. Change streams would need a replica set. */
import type { Json } from '../../core/model/types.ts';
import { library } from '../library.ts';
import { maxRows, snapshots } from './snapshots.ts';
import type { Observe } from './source.ts';

const ownDatabases = ['admin', 'config', 'local'];

export const observeMongodb: Observe = async ({ user: username, password = '' }, address, opened) => {
  const { MongoClient } = library<typeof import('mongodb')>('mongodb');
  const client = new MongoClient(`mongodb://${address}`, {
    directConnection: true,
    serverSelectionTimeoutMS: 10_000,
    ...(username !== undefined && { auth: { username, password } }),
  });
  opened(() => void client.close().catch(() => {}));
  return snapshots({
    async versions(skipped) {
      const { databases } = await client.db().admin().listDatabases({ nameOnly: true });
      const versions = new Map<string, string>();
      for (const { name } of databases.filter((database) => !ownDatabases.includes(database.name))) {
        const { collections } = await client.db(name).command({ dbHash: 1 });
        for (const [collection, hash] of Object.entries(collections))
          versions.set(`${name}.${collection}`, String(hash));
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
