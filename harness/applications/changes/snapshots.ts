/** Finds changes by reading whole tables again. The work grows with their size, so a large table is left out. */

import { formatCount } from '../../core/measure/format.ts';
import type { Json } from '../../core/model/types.ts';
import { without } from '../../core/util/groups.ts';
import type { Change, Source } from './source.ts';

export const maxRows = 20_000;
export const tooLarge = (table: string): string => `\`${table}\`, which has more than ${formatCount(maxRows)} rows`;

export interface Tables {
  /** For each table that is not among `skipped`, a text that changes whenever its content does. */
  versions(skipped: ReadonlySet<string>): Promise<ReadonlyMap<string, string>>;
  /** At most one row more than `maxRows`. */
  rows(table: string): Promise<readonly Json[]>;
}

export async function snapshots(tables: Tables): Promise<Source> {
  const known = new Map<string, { readonly version: string; readonly rows: readonly string[] }>();
  const large = new Set<string>();
  async function drain(): Promise<readonly Change[]> {
    const versions = await tables.versions(large);
    const changes: Change[][] = [];
    for (const table of new Set([...known.keys(), ...versions.keys()])) {
      const [before, version] = [known.get(table), versions.get(table)];
      if (before?.version === version) continue;
      const rows = version === undefined ? [] : (await tables.rows(table)).map((row) => JSON.stringify(row));
      if (version === undefined || rows.length > maxRows) known.delete(table);
      else known.set(table, { version, rows });
      if (rows.length > maxRows) large.add(table);
      else changes.push(changesBetween(table, before?.rows ?? [], rows));
    }
    return changes.flat();
  }
  const first = [await drain()];
  return {
    method: 'snapshots',
    get unseen() {
      return [...large].map(tooLarge);
    },
    drain: async () => first.pop() ?? drain(),
  };
}

const changesBetween = (table: string, before: readonly string[], after: readonly string[]): Change[] => [
  ...without(before, after).map((row) => ({ table, row: JSON.parse(row), isNew: false })),
  ...without(after, before).map((row) => ({ table, row: JSON.parse(row), isNew: true })),
];
