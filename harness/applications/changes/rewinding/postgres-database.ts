/**
 * Follows the rows of one PostgreSQL database. Each table is read once, and logical decoding gives its changes from then on. It is
 * read again after `TRUNCATE` or a new definition, for which decoding has no rows, and after each change if it cannot be decoded.
 */

import { randomBytes } from 'node:crypto';
import { createPgoutputDecoder } from '../pgoutput.ts';
import { changesQuery, contentVersion, flushQuery } from '../postgres.ts';
import { createPublication } from '../postgres-publication.ts';
import { maxRows, tooLarge } from '../snapshots.ts';
import type { Change } from '../source.ts';
import { type Cell, cellsOf, renamingCells } from './cells.ts';
import type { Counters } from './counters.ts';
import { Journal, type Row } from './journal.ts';
import {
  catalogVersion,
  countersOf,
  readSequences,
  readTables,
  type Sequence,
  type Table,
} from './postgres-catalog.ts';
import { Leftovers } from './postgres-leftovers.ts';
import { inItsPartition } from './postgres-partitions.ts';
import { cellsExpression, statementsOf } from './postgres-rows.ts';
import type { Edit, RowStore } from './rows.ts';
import { type Run, withRetries } from './session.ts';

/** The last time that a whole table was read. */
interface Reading {
  readonly table: Table;
  readonly version: string;
  /** It has too many rows, so the journal has only those that changed. */
  readonly isUnread: boolean;
  includes(transaction: number): boolean;
}

/** A larger table is rewound too, but not across a `TRUNCATE`. */
const maxDecodedRows = 100_000;
const maxRereadMessages = 1000;

export class PostgresDatabase implements RowStore {
  readonly journal = new Journal();
  readonly skipped = new Map<string, string>();
  readonly counters: Counters;
  tables: ReadonlyMap<string, Table> = new Map();
  readonly leftovers = new Leftovers();
  private sequences: readonly Sequence[] = [];
  private readonly readings = new Map<string, Reading>();
  private readonly decoded = new Set<string>();
  private readonly decodeMessage = createPgoutputDecoder();
  private readonly changes: Change[] = [];
  /** The name of both the slot and the publication. */
  private slot: string | undefined;
  private messagesToReread = 0;
  private seen: { transactions?: unknown; catalog?: unknown } = {};
  private readonly run: Run;
  /** Decoding empties the caches of its connection, so it has its own. */
  private readonly runOnSlot: Run;

  constructor(open: () => Run) {
    this.run = open();
    this.runOnSlot = open();
    this.counters = countersOf(this.run, () => this.sequences);
  }

  pull = (): Promise<void> => withRetries(() => this.pullOnce());
  renaming = (renames: ReadonlyMap<string, string>) => renamingCells(renames, ['utf8', 'hex']);
  placed = (row: Row): Promise<Row> => inItsPartition(this.run, this.tables, row);
  rootOf = (table: string): string => this.tables.get(table)?.root ?? table;
  keepsOrder = (table: string): boolean => this.readings.get(table)?.isUnread === false;
  definitions = (): ReadonlyMap<string, string> => this.leftovers.definitions;
  shapes = (): ReadonlyMap<string, string> =>
    new Map([...this.readings].map(([name, { table, version, isUnread }]) => [name, isUnread ? version : table.shape]));

  async write(edits: readonly Edit[]): Promise<void> {
    // The statements of one query are one transaction.
    await this.run(edits.flatMap((edit) => statementsOf(this.tables.get(edit.table) as Table, edit)).join(';'));
  }

  /** The changes since the last call. The first gives none. */
  async drain(): Promise<readonly Change[]> {
    await this.pull();
    this.journal.onChange ??= (row, isNew) => {
      const cells = cellsOf(row);
      const { columns = [], root = row.table } =
        (isNew ? this.tables.get(row.table) : this.readings.get(row.table)?.table) ?? {};
      const named = Object.fromEntries(columns.map(({ name }, index) => [name, cells[index] ?? null]));
      this.changes.push({ table: root, row: named, isNew });
    };
    return this.changes.splice(0);
  }

  private async pullOnce(): Promise<void> {
    // It changes whenever a transaction that has written ends.
    const transactions = (await this.run('SELECT txid_current_snapshot()::text'))[0]?.[0];
    if (transactions === this.seen.transactions) return;
    const catalog = (await this.run(`SELECT ${catalogVersion}`))[0]?.[0];
    if (catalog !== this.seen.catalog) {
      this.tables = await readTables(this.run);
      this.sequences = await readSequences(this.run);
      await this.leftovers.readCatalog(this.run);
      await this.publish();
    }
    await this.leftovers.checkExtensionTables(this.run);
    await this.readChangedTables();
    if (this.slot !== undefined) await this.decode(this.slot);
    this.seen = { transactions, catalog };
  }

  private async publish(): Promise<void> {
    const wanted = [...this.tables.values()].filter(({ canPublish }) => canPublish);
    this.decoded.clear();
    if (wanted.length > 0) this.slot ??= await this.createSlot().catch(() => undefined);
    if (this.slot === undefined) return;
    for (const { name, quoted, logsWholeRows, publications } of wanted) {
      const isPublished = publications.includes(this.slot);
      try {
        // The lock waits for open transactions, whose earlier rows would be neither read nor decoded.
        if (!logsWholeRows || !isPublished) {
          await this.run(`SET LOCAL synchronous_commit = off; SET LOCAL lock_timeout = '200ms';
            ${logsWholeRows ? `LOCK ONLY ${quoted} IN SHARE MODE` : `ALTER TABLE ${quoted} REPLICA IDENTITY FULL`};
            ${isPublished ? '' : `ALTER PUBLICATION ${this.slot} ADD TABLE ONLY ${quoted}`}`);
        }
        this.decoded.add(name);
      } catch {
        // The application holds a lock, so the table is read after each change.
      }
    }
  }

  private async createSlot(): Promise<string | undefined> {
    if ((await this.run('SHOW wal_level'))[0]?.[0] !== 'logical') return undefined;
    const slot = `pitchpole_${randomBytes(4).toString('hex')}`;
    await this.run(createPublication(slot));
    await this.runOnSlot(`SELECT pg_create_logical_replication_slot('${slot}', 'pgoutput', true)`);
    return slot;
  }

  private async readChangedTables(): Promise<void> {
    for (const name of [...this.readings.keys()].filter((one) => !this.tables.has(one))) {
      this.journal.replace(name, []);
      this.readings.delete(name);
    }
    const tables = [...this.tables.values()].filter(({ name }) => !this.skipped.has(name));
    const others = tables.filter(({ name }) => !this.decoded.has(name));
    const reads = others.map(({ quoted }) => `(SELECT ${contentVersion} FROM ONLY ${quoted})`);
    const contents = others.length === 0 ? [] : ((await this.run(`SELECT ARRAY[${reads}]`))[0]?.[0] as string[]);
    for (const table of tables) {
      const version = `${table.storage} ${contents[others.indexOf(table)] ?? this.slot}`;
      const last = this.readings.get(table.name);
      if (last?.version !== version || last.table.shape !== table.shape) await this.read(table, version);
    }
  }

  private async read(table: Table, version: string): Promise<void> {
    const { name, quoted } = table;
    const limit = this.decoded.has(name) ? maxDecodedRows : maxRows;
    const isLarge = `EXISTS (SELECT FROM ONLY ${quoted} OFFSET ${limit})`;
    const [first, ...rows] = await this.run(`SELECT jsonb_build_array(txid_current_snapshot()::text, ${isLarge})
      UNION ALL SELECT ${cellsExpression(table)} FROM ONLY ${quoted} WHERE NOT ${isLarge}`);
    const [snapshot, isUnread] = (first as [[string, boolean]])[0];
    if (isUnread && !this.decoded.has(name)) {
      this.skipped.set(name, tooLarge(name));
      return;
    }
    this.journal.replace(
      name,
      rows.map(([cells]) => JSON.stringify(cells)),
    );
    this.readings.set(name, { table, version, isUnread, includes: visibleIn(snapshot) });
  }

  private async decode(slot: string): Promise<void> {
    await this.run(flushQuery);
    const messages = await this.runOnSlot(changesQuery(slot)).catch((error: unknown) => {
      // The slot has ended with its connection. With a new one, all tables are read again.
      this.slot = undefined;
      this.seen = {};
      throw error;
    });
    for (const [hex, transaction] of messages) {
      for (const { table, row, isNew } of this.decodeMessage(Buffer.from(String(hex), 'hex'))) {
        const reading = this.readings.get(table);
        if (reading === undefined || !this.decoded.has(table) || reading.includes(Number(transaction))) continue;
        const text = JSON.stringify(reading.table.columns.map(({ name }) => (row as Record<string, Cell>)[name]));
        if (isNew) this.journal.add(table, text);
        else this.journal.remove(table, text, reading.isUnread);
      }
    }
    this.messagesToReread += messages.length;
    if (this.messagesToReread > maxRereadMessages) await this.shortenDecoding(slot);
  }

  /** Each decoding reads the log from the last list of running transactions. The server logs one every 15 s, and for a new slot. */
  private async shortenDecoding(slot: string): Promise<void> {
    this.messagesToReread = 0;
    await this.run(`SET LOCAL lock_timeout = '1ms';
      SELECT pg_drop_replication_slot(slot_name) FROM pg_create_logical_replication_slot('${slot}_brief', 'pgoutput', true)`).catch(
      () => {},
    );
  }
}

/** @param snapshot `oldest:next:running,running`. Decoding gives only the low 32 bits of a transaction's number. */
function visibleIn(snapshot: string): Reading['includes'] {
  const [, next = 0, ...running] = (snapshot.match(/\d+/g) ?? []).map((number) => Number(number) % 2 ** 32);
  return (transaction) => transaction < next && !running.includes(transaction);
}
