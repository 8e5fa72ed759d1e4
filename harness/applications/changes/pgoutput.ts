/** Decodes the messages of PostgreSQL's `pgoutput` plugin, version 1, as its manual's "Logical Replication Message Formats" has them. */
import type { Change } from './source.ts';

type Row = Record<string, string | null>;

/**
 * Returns a function that takes the messages in order. A table's columns are announced before its first change.
 *
 * @param truncated receives each table of a `TRUNCATE`, whose message has no rows
 */
export function createPgoutputDecoder(truncated?: Set<string>): (message: Buffer) => readonly Change[] {
  const relations = new Map<number, { readonly table: string; readonly columns: readonly string[] }>();
  return (message) => {
    let at = 0;
    const take = (length: number): Buffer => {
      at += length;
      return message.subarray(at - length, at);
    };
    const integer = (length: number): number => take(length).readUIntBE(0, length);
    const letter = (): string => take(1).toString();
    const name = (): string =>
      take(message.indexOf(0, at) + 1 - at)
        .toString()
        .slice(0, -1);

    const type = letter();
    if (type === 'T') {
      // The number of tables, and the options.
      take(5);
      while (at < message.length) {
        const relation = relations.get(integer(4));
        if (relation !== undefined) truncated?.add(relation.table);
      }
    }
    if (!'RIUD'.includes(type)) return [];
    const id = integer(4);
    if (type === 'R') {
      const table = tableName(name(), name());
      take(1);
      const columns = Array.from({ length: integer(2) }, () => String([take(1), name(), take(8)][1]));
      relations.set(id, { table, columns });
      return [];
    }
    const { table = '', columns = [] } = relations.get(id) ?? {};
    const changes: (Change & { readonly row: Row })[] = [];
    while (at < message.length) {
      const isNew = letter() === 'N';
      take(2);
      const cells = columns.map((column) => {
        const form = letter();
        // `u` stands for a large value that the update left as it was.
        return [
          column,
          form === 't' ? take(integer(4)).toString() : form === 'u' ? (changes[0]?.row[column] ?? null) : null,
        ];
      });
      changes.push({ table, row: Object.fromEntries(cells), isNew });
    }
    return changes;
  };
}

export const tableName = (schema: string, table: string): string =>
  schema === 'public' ? table : `${schema}.${table}`;
