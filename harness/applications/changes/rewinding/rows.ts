/** Rewinds any store of rows: writes the difference from the mark, and checks what the store reports afterwards. */
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '#harness/core/util/groups';
import { isLockTimeout, NotRewound, type Rewinder } from '../rewind.ts';
import { type Counters, counterMarks } from './counters.ts';
import { byContent, type Delta, type Journal, type Position, type Row, rewritten } from './journal.ts';

/** The rows to delete from a table, and those to insert afterwards, in order. */
export interface Edit {
  readonly table: string;
  readonly gone: readonly Row[];
  readonly back: readonly Row[];
}

export interface RowStore {
  readonly journal: Journal;
  /** The tables that are left as they are, each with a clause that names it and says why. */
  readonly skipped: ReadonlyMap<string, string>;
  readonly counters?: Counters;
  /** Brings the journal up to date. */
  pull(): Promise<void>;
  /** Background work may have changed a row since the last `pull`, so rows are found by their keys. */
  write(edits: readonly Edit[]): Promise<void>;
  /** Returns the function that gives a row's text after the renames. */
  renaming?(renames: ReadonlyMap<string, string>): (row: Row) => string;
  /** Moves a renamed row to the partition in which it now belongs. */
  placed?(row: Row): Promise<Row>;
  /** The table that a partition is a part of, and whose counters it uses. */
  rootOf?(table: string): string;
  /** Whether the last `pull` found its container down. It is then left to the next rewind. */
  isAway?(): boolean;
  /** The definition of each table. */
  shapes?(): ReadonlyMap<string, string>;
  /** For each kind of object, such as `schemas`, a text that changes when one is created or dropped. A rewind does not undo that. */
  definitions?(): ReadonlyMap<string, string>;
  /** Whether a read without an order gives the rows as they were written. */
  keepsOrder?(table: string): boolean;
}

const maxAttempts = 4;
/** Up to this size, a table gets its order back too. */
const maxOrderedRows = 200;
const backgroundPolls = { count: 20, everyMs: 20 };

export function rewinderOf(store: RowStore): Rewinder {
  const markCounters = store.counters && counterMarks(store.counters);
  let latestShapes: ReadonlyMap<string, string> | undefined;
  const redefined = new Set<string>();
  return {
    unrewound: () => [
      ...store.skipped.values(),
      ...(redefined.size === 0 ? [] : [`the definitions that changed during the run (${[...redefined].join(', ')})`]),
    ],
    async mark() {
      await store.pull();
      const position = store.journal.mark();
      // Marks share one copy for as long as the schema stays.
      const present = store.shapes?.();
      if (!isDeepStrictEqual(latestShapes, present)) latestShapes = present;
      const shapes = latestShapes;
      const definitions = store.definitions?.();
      const restoreCounters = await markCounters?.();
      return async ({ counters, renames }) => {
        await store.pull();
        if (store.isAway?.()) return;
        for (const [kind, text] of store.definitions?.() ?? [])
          if (definitions?.get(kind) !== text) redefined.add(kind);
        const now = store.shapes?.();
        for (const [table, shape] of shapes ?? [])
          if (now?.get(table) !== shape) throw new NotRewound(`the table \`${table}\` was altered or dropped`);
        const rename = renames?.size ? store.renaming?.(renames) : undefined;
        const busy = await restore(
          store,
          rename === undefined ? position : await placed(store, rewritten(position, rename)),
        );
        await restoreCounters?.(counters, busy);
      };
    },
  };
}

async function placed(store: RowStore, renamed: Position): Promise<Position> {
  if (store.placed === undefined) return renamed;
  const delta: Delta = new Map();
  for (const [row, count] of renamed.delta) delta.set(count > 0 ? await store.placed(row) : row, count);
  return { ...renamed, delta };
}

/** Resolves to the tables that background work has changed again. */
async function restore(store: RowStore, position: Position): Promise<ReadonlySet<string>> {
  const { journal } = store;
  const remaining = (): readonly Edit[] => editsOf(store, byContent(journal.wayTo(position)));
  const isOrdered = ({ table }: Edit): boolean =>
    store.keepsOrder?.(table) === true && journal.sizeOf(table) <= maxOrderedRows;
  const ordered = editsOf(store, journal.wayTo(position)).filter(isOrdered);
  let edits: readonly Edit[] = [
    ...ordered.map((edit) => withLaterRows(edit, journal)),
    ...remaining().filter((edit) => !isOrdered(edit)),
  ];
  /** The tables that were wrong after every write. */
  let unproven: readonly string[] | undefined;
  for (let attempt = 1; edits.length > 0 && attempt <= maxAttempts; attempt++) {
    await store.write(edits).then(
      () => journal.expect(edits.flatMap(({ back }) => back)),
      (error: unknown) => {
        // Background work can cause a deadlock or a duplicate key.
        if (attempt === maxAttempts || isLockTimeout(error)) throw error;
      },
    );
    await store.pull().finally(() => journal.expect([]));
    edits = remaining();
    unproven = edits.map(({ table }) => table).filter((table) => unproven?.includes(table) ?? true);
  }
  await requireBackgroundWrites(store, unproven ?? []);
  return new Set(edits.flatMap(({ table }) => [table, store.rootOf?.(table) ?? table]));
}

/** Work that has got in between every write and its check is frequent enough to show again. */
async function requireBackgroundWrites({ journal, pull }: RowStore, tables: readonly string[]): Promise<void> {
  const counts = tables.map(journal.changeCountOf);
  for (let polls = 0; ; polls++) {
    const quiet = tables.find((table, index) => journal.changeCountOf(table) === counts[index]);
    if (quiet === undefined) return;
    if (polls === backgroundPolls.count) throw new NotRewound(`\`${quiet}\` differs from what was written back`);
    await pause(backgroundPolls.everyMs);
    await pull();
  }
}

function editsOf({ skipped }: RowStore, delta: Delta): readonly Edit[] {
  return [...groupBy(delta, ([{ table }]) => table)]
    .filter(([table]) => !skipped.has(table))
    .map(([table, entries]) => {
      const rows = (sign: number): Row[] =>
        entries.flatMap(([row, count]) => Array<Row>(Math.max(0, sign * count)).fill(row));
      return { table, gone: rows(-1), back: rows(1).sort(byRank) };
    });
}

/** A row comes back at the end of its table, so those that followed it are written again too. */
function withLaterRows({ table, gone, back }: Edit, journal: Journal): Edit {
  const first = back[0]?.rank ?? Number.POSITIVE_INFINITY;
  const later = journal.rowsOf(table).filter((row) => row.rank > first && !gone.includes(row));
  return { table, gone: [...gone, ...later], back: [...back, ...later].sort(byRank) };
}

const byRank = (a: Row, b: Row): number => a.rank - b.rank;

/** Servers limit the size of a statement. */
const maxBatch = { rows: 500, characters: 1_000_000 };

export function batchesOf(rows: readonly Row[]): readonly (readonly Row[])[] {
  const batches: Row[][] = [];
  let characters = 0;
  for (const row of rows) {
    const last = batches.at(-1);
    characters += row.text.length;
    if (last !== undefined && last.length < maxBatch.rows && characters <= maxBatch.characters) last.push(row);
    else {
      batches.push([row]);
      characters = row.text.length;
    }
  }
  return batches;
}
