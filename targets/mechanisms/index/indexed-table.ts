/**
 * A table whose rows are also found by the number that they hold (M18, P18): one B+tree of rows, and one of numbers. Both change in
 * the same transaction, so that no crash parts them. Where a page of one is damaged, it is built again from the other.
 */
import type { NodeFactory } from '../../../harness/core/model/node.ts';
import { readSettings } from '../../../harness/core/model/settings.ts';
import type { Json, VariantSettings } from '../../../harness/core/model/types.ts';
import { field } from '../parts/fields.ts';
import { DamagedPage } from './page-format.ts';
import { openPages } from './pages.ts';
import { begin, type Transaction } from './transaction.ts';
import { createTree, type Entry, get, heightOf, put, range, remove } from './tree.ts';

/** The last three are the preventions. */
export const reference = {
  /** Pages go to their places when so many transactions are in the log. */
  checkpointEvery: 32,
  /** So many entries or children stand in a page; more than 12 may not fit. */
  fanout: 12,
  /** What a transaction changes is in the log before it is anywhere else. */
  writeAheadLog: true,
  /** Row and entry change in one transaction. */
  indexInTransaction: true,
  /** Who changes a row takes its old entry out of the index. */
  removesOldEntry: true,
} as const satisfies VariantSettings;

const beyondAll = '\uffff';
/** Of equal width, so that their order as texts is their order as numbers. */
const digits = 12;
const numberKey = (number: number): string => String(number).padStart(digits, '0');
const entryKey = (number: Json, row: string): string => `${numberKey(number as number)} ${row}`;
const longestRow = 32;
const countEvery = 200_000_000;
/** How far an index lags that is changed in the background. */
const indexDelay = 5_000_000;

export const indexedTableNode: NodeFactory = ({ disk, metrics, timers }, variant) => {
  const settings = readSettings(reference, variant);
  let open = false;
  let late = 0;
  /** Of the index, at the last search. */
  let height = 0;
  const pages = openPages(disk, settings, () => {
    open = true;
    repair();
    count();
  });

  const transaction = (): Transaction => begin(pages, settings.fanout);
  /** Damage is said, and never served. */
  const guarded = (work: () => void, refuse: (error: string) => void): void => {
    try {
      work();
    } catch (error) {
      if (!(error instanceof DamagedPage)) throw error;
      metrics.add('index_damaged_reads_total');
      refuse(error.message);
    }
  };
  const rowsOf = (at: Transaction): readonly Entry[] => range(at, at.roots().table, '', beyondAll);
  const entriesOf = (at: Transaction): readonly Entry[] => range(at, at.roots().index, '', beyondAll);

  const rebuildTable = (): void => {
    const fresh = transaction();
    let table = createTree(fresh);
    for (const [key, row] of entriesOf(fresh)) table = put(fresh, table, String(row), Number(key.slice(0, digits)));
    fresh.moveRoots({ table });
    metrics.add('table_rebuilds_total');
    fresh.commit(() => {});
  };
  const rebuild = (): void => {
    const fresh = transaction();
    let index = createTree(fresh);
    for (const [row, number] of rowsOf(fresh)) index = put(fresh, index, entryKey(number, row), row);
    fresh.moveRoots({ index });
    metrics.add('index_rebuilds_total');
    fresh.commit(() => {});
  };
  /** An online check, cheap enough to go on for ever. */
  const count = (): void => {
    guarded(
      () => {
        const at = transaction();
        const [rows, entries] = [rowsOf(at).length, entriesOf(at).length];
        metrics.set('table_rows', rows);
        metrics.set('index_pages', pages.count());
        metrics.set('index_files', disk.list().length);
        metrics.set('index_stray_entries', Math.abs(entries - rows));
      },
      () => {},
    );
    timers.set('count', countEvery, count);
  };
  const repair = (): void => {
    guarded(
      () => void entriesOf(transaction()),
      () => guarded(rebuild, () => {}),
    );
    guarded(
      () => void rowsOf(transaction()),
      () => guarded(rebuildTable, () => {}),
    );
  };

  const write = (row: string, number: number | null, done: () => void): void => {
    const change = transaction();
    const { table } = change.roots();
    const before = get(change, table, row);
    change.moveRoots({ table: number === null ? remove(change, table, row) : put(change, table, row, number) });
    metrics.add('table_pages_written_total', change.changed());
    if (settings.indexInTransaction) {
      const inTable = change.changed();
      updateIndex(change, row, before, number);
      metrics.add('index_pages_written_total', change.changed() - inTable);
      change.commit(done);
      return;
    }
    change.commit(done);
    timers.set(`index ${++late}`, indexDelay, () => {
      const later = transaction();
      updateIndex(later, row, before, number);
      later.commit(() => {});
    });
  };
  const updateIndex = (change: Transaction, row: string, before: Json | undefined, number: number | null): void => {
    let { index } = change.roots();
    if (before !== undefined && settings.removesOldEntry) index = remove(change, index, entryKey(before, row));
    if (number !== null) index = put(change, index, entryKey(number, row), row);
    change.moveRoots({ index });
  };

  const find = ([from, to]: readonly [number, number]): Json => {
    const at = transaction();
    const found = range(at, at.roots().index, numberKey(from), numberKey(to + 1));
    height = heightOf(at, at.roots().index);
    metrics.set('index_height', height);
    return found.map(([key, row]) => [Number(key.slice(0, digits)), row]);
  };

  return {
    start() {},
    onMessage() {},
    onRequest(request, reply) {
      const [action, row, input] = [field(request, 'action'), String(field(request, 'key')), field(request, 'input')];
      const refuse = (error: string): void => reply({ error });
      if (!open) return refuse('starting');
      if (row.length > longestRow) return refuse(`a row's key has at most ${longestRow} characters`);
      guarded(() => {
        if (action === 'write') return write(row, input as number | null, () => reply({ value: null }));
        const at = transaction();
        const value = action === 'find' ? find(input as [number, number]) : (get(at, at.roots().table, row) ?? null);
        // Nobody may see what a power failure could take back.
        pages.settled(() => reply({ value }));
      }, refuse);
    },
    inspect: () => ({ role: 'table', height }),
    control(command) {
      if (field(command, 'rebuild') === true) guarded(rebuild, () => {});
      return command;
    },
  };
};
