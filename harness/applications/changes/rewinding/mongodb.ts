/** Rewinds MongoDB. It reads each collection whose hash has changed. A row is BSON, with one character for each byte. */
import type { Db, Document, MongoClient } from 'mongodb';
import { library } from '#harness/service/library';
import { databasesOf, mongoClient } from '../mongodb.ts';
import { maxRows, tooLarge } from '../snapshots.ts';
import { documentOf } from './bson.ts';
import { replacing } from './cells.ts';
import { Journal, type Row } from './journal.ts';
import { type Collection, collectionMarks, maxTimeMS } from './mongodb-collections.ts';
import { batchesOf, type Edit, rewinderOf } from './rows.ts';
import { type OpenRewinder, replica, withRetries } from './session.ts';

export const rewindMongodb: OpenRewinder = async ({ store, container, opened }) => {
  const address = await container.address(store.port);
  const client = mongoClient(store, address);
  opened(() => void client.close().catch(() => {}));
  if ((await client.db().command({ isMaster: 1 })).secondary === true) return replica;
  const journal = new Journal();
  const skipped = new Map<string, string>();
  const hashes = new Map<string, unknown>();

  async function list(): Promise<ReadonlyMap<string, Collection>> {
    const found = new Map<string, Collection>();
    for (const database of await databasesOf(client)) {
      for (const info of await database.listCollections({}, { nameOnly: false, maxTimeMS }).toArray()) {
        const table = `${database.databaseName}.${info.name}`;
        if (info.type === 'timeseries') skipped.set(table, `\`${table}\`, which is a time series`);
        else if (!info.name.startsWith('system.')) found.set(table, { ...info, database });
      }
    }
    return found;
  }
  async function pull(): Promise<void> {
    const dropped = new Set(hashes.keys());
    for (const database of await databasesOf(client)) {
      const hashesOf = async (only: Document): Promise<Document> =>
        (await database.command({ dbHash: 1, ...only, maxTimeMS })).collections;
      for (const [name, hash] of Object.entries(await hashesOf({}))) {
        const table = `${database.databaseName}.${name}`;
        dropped.delete(table);
        if (hashes.get(table) === hash || skipped.has(table) || name.startsWith('system.')) continue;
        const documents = await database
          .collection(name)
          .find<Buffer>({}, { raw: true, limit: maxRows + 1 })
          .toArray();
        if (documents.length > maxRows) skipped.set(table, tooLarge(table));
        else journal.replace(table, documents.map(textOf));
        // A write may have come between the hash and the documents, and may be undone later.
        hashes.set(table, (await hashesOf({ collections: [name] }))[name] === hash ? hash : undefined);
      }
    }
    for (const table of dropped) {
      journal.replace(table, []);
      hashes.delete(table);
    }
  }
  const redefined = new Set<string>();
  const markCollections = collectionMarks(list, redefined);
  const rows = rewinderOf({
    journal,
    skipped,
    renaming,
    pull: () => withRetries(pull),
    write(edits) {
      for (const { table } of edits) hashes.set(table, undefined);
      return write(client, edits);
    },
    keepsOrder: () => true,
  });
  return {
    unrewound: () => [...rows.unrewound(), ...[...redefined].map((table) => `the indexes and options of \`${table}\``)],
    async mark() {
      const restoreCollections = await withRetries(markCollections);
      const restoreRows = await rows.mark();
      return async (options) => {
        // The driver reconnects by itself, so the engine must confirm again that the port leads to this container.
        await container.address(store.port);
        await restoreCollections();
        await restoreRows(options);
      };
    },
  };
};

const neverSlowMs = 2 ** 31 - 1;

async function write(client: MongoClient, edits: readonly Edit[]): Promise<void> {
  // The server logs a slow command with its values, and the run keeps that log.
  const admin = client.db('admin');
  const { slowms } = await admin.command({ profile: -1, slowms: neverSlowMs });
  try {
    for (const { table, gone, back } of edits) {
      const [databaseName, name] = table.split(/\.(.*)/s);
      const database = client.db(databaseName);
      for (const batch of batchesOf([...gone, ...back])) {
        const ids = batch.map((row) => documentOf(bytesOf(row)).get('_id'));
        await send(database, { delete: name, deletes: [{ q: { _id: { $in: ids } }, limit: 0 }] });
      }
      for (const batch of batchesOf(back)) {
        const documents = batch.map((row) => documentOf(bytesOf(row)));
        await send(database, { insert: name, documents, ordered: false, bypassDocumentValidation: true });
      }
    }
  } finally {
    await admin.command({ profile: -1, slowms });
  }
}

async function send(database: Db, command: Document): Promise<void> {
  const { writeErrors: [refusal] = [] } = await database.command({ ...command, maxTimeMS });
  if (refusal !== undefined) throw Object.assign(new Error('a write was refused'), { code: refusal.code });
}

function renaming(renames: ReadonlyMap<string, string>): (row: Row) => string {
  const { BSON } = library<typeof import('mongodb')>('mongodb');
  const inBytes = replacing(renames, ['latin1']);
  const inText = replacing(renames, ['utf8']);
  return (row) =>
    inBytes(row.text) === row.text ? row.text : textOf(BSON.serialize(documentOf(bytesOf(row), inText)));
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
const bytesOf = ({ text }: Row): Buffer => Buffer.from(text, 'latin1');
