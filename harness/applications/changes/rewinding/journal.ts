/**
 * The rows of a store, now and at each mark. The present state is kept once. Marks form a tree, in which each has only its
 * difference from the one before, so memory follows the changes.
 */
import { sumBy } from 'es-toolkit';
import { groupBy, without } from '#harness/core/util/groups';

export interface Row {
  readonly table: string;
  /** All that the store needs to write it again. It is not masked. */
  readonly text: string;
  /** Its place in the table's own order. */
  readonly rank: number;
}

/** The rows that have appeared (1) or gone (-1). */
export type Delta = Map<Row, number>;

export interface Position {
  readonly parent?: Position;
  readonly depth: number;
  readonly delta: Delta;
}

export class Journal {
  /** A table without a key may have several rows with one text. */
  private readonly tables = new Map<string, Map<string, Row[]>>();
  private head: Position | undefined;
  private sinceHead: Delta = new Map();
  /** By table and text. */
  private expected = new Map<string, Map<string, Row[]>>();
  private ranks = 0;
  private readonly changeCounts = new Map<string, number>();
  onChange: ((row: Row, isNew: boolean) => void) | undefined;

  add(table: string, text: string, rank = ++this.ranks): void {
    const row = this.expected.get(table)?.get(text)?.shift() ?? { table, text, rank };
    const rows = this.tables.get(table) ?? new Map<string, Row[]>();
    this.tables.set(table, rows);
    if (rows.get(text)?.push(row) === undefined) rows.set(text, [row]);
    this.note(row, 1);
  }

  /** @param isUnread the table was too large to read, so the row may be unknown */
  remove(table: string, text: string, isUnread = false): void {
    const equal = this.tables.get(table)?.get(text);
    const row = equal?.pop() ?? (isUnread ? { table, text, rank: 0 } : undefined);
    if (equal?.length === 0) this.tables.get(table)?.delete(text);
    if (row !== undefined) this.note(row, -1);
  }

  /** Takes the whole content of a table, in its order. */
  replace(table: string, texts: readonly string[]): void {
    for (const { text } of [...(this.expected.get(table)?.values() ?? [])].flat()) this.remove(table, text);
    const before = this.rowsOf(table).map(({ text }) => text);
    for (const text of without(before, texts)) this.remove(table, text);
    const known = groupBy(this.rowsOf(table), ({ text }) => text);
    let [fresh, lastRank]: [string[], number] = [[], 0];
    for (const text of texts) {
      const row = known.get(text)?.shift();
      if (row === undefined) fresh.push(text);
      else {
        // A row that was updated in place stays between its neighbors.
        const gap = (row.rank - lastRank) / (fresh.length + 1);
        for (const [index, one] of fresh.entries()) this.add(table, one, lastRank + gap * (index + 1));
        [fresh, lastRank] = [[], row.rank];
      }
    }
    for (const text of fresh) this.add(table, text);
  }

  rowsOf = (table: string): readonly Row[] => [...(this.tables.get(table)?.values() ?? [])].flat();
  sizeOf = (table: string): number => this.tables.get(table)?.size ?? 0;
  changeCountOf = (table: string): number => this.changeCounts.get(table) ?? 0;

  mark(): Position {
    if (this.head === undefined) this.head = { depth: 0, delta: new Map() };
    else if (this.sinceHead.size > 0)
      this.head = { parent: this.head, depth: this.head.depth + 1, delta: this.sinceHead };
    this.sinceHead = new Map();
    return this.head;
  }

  /** What must change to reach the position. Later changes are counted from there. */
  wayTo(position: Position): Delta {
    let [from, to] = [this.head ?? position, position];
    while (from !== to) {
      if (from.depth >= to.depth) {
        addTo(this.sinceHead, from.delta, 1);
        from = from.parent as Position;
      } else {
        addTo(this.sinceHead, to.delta, -1);
        to = to.parent as Position;
      }
    }
    this.head = position;
    return addTo(new Map(), this.sinceHead, -1);
  }

  /** These rows are being written back. When the store reports them, they keep their ranks. */
  expect(rows: readonly Row[]): void {
    this.expected = new Map();
    for (const [table, own] of groupBy(rows, (row) => row.table))
      this.expected.set(
        table,
        groupBy(own, ({ text }) => text),
      );
  }

  private note(row: Row, count: number): void {
    if (this.head !== undefined) addTo(this.sinceHead, [[row, count]], 1);
    this.changeCounts.set(row.table, this.changeCountOf(row.table) + 1);
    this.onChange?.(row, count > 0);
  }
}

/** The position in which each row that was written since the first mark has another text. */
export function rewritten(position: Position, rewrite: (row: Row) => string): Position {
  const written: Delta = new Map();
  for (let at = position; at.parent !== undefined; at = at.parent) addTo(written, at.delta, 1);
  const delta: Delta = new Map();
  for (const [row, count] of written) {
    const text = count > 0 ? rewrite(row) : row.text;
    if (text !== row.text) delta.set(row, -count).set({ ...row, text }, count);
  }
  return { parent: position, depth: position.depth + 1, delta };
}

/** Leaves out the rows that would only give way to equal ones. */
export function byContent(delta: Delta): Delta {
  const net: Delta = new Map();
  for (const equal of groupBy(delta, ([row]) => contentOf(row)).values()) {
    const sum = sumBy(equal, ([, count]) => count);
    const [row] = equal.find(([, count]) => count * sum > 0) ?? [];
    if (row !== undefined) net.set(row, sum);
  }
  return net;
}

const contentOf = ({ table, text }: Row): string => `${table}\0${text}`;

function addTo(sum: Delta, delta: Iterable<readonly [Row, number]>, sign: number): Delta {
  for (const [row, count] of delta) {
    const total = (sum.get(row) ?? 0) + sign * count;
    if (total === 0) sum.delete(row);
    else sum.set(row, total);
  }
  return sum;
}
