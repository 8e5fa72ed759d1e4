/** A row of the option table: one setting, with its flag, help text and parser. */

import type { RestrictionName } from './restrictions.ts';
import type { Reader } from './values.ts';

/** The heading under which `--help` and the reference list a setting. */
export type Group =
  | 'Selection'
  | 'Databases'
  | 'Load and faults'
  | 'Points'
  | 'Execution'
  | 'Containers'
  | 'Output'
  | 'Maelstrom programs';

export interface Row<T> {
  /** In commander's syntax, such as `-w, --world <world>`. A flag without `<value>` is a switch. */
  readonly flags: string;
  /** Maelstrom's name for the flag, with its own parser if the format differs. Accepted, but not shown in the help. */
  readonly also?: { readonly flags: string; readonly read?: Reader<T> };
  readonly about: string;
  /** Its environment variable, if the usual name has another meaning. */
  readonly variable?: string;
  /** Set by `inGroup`. */
  readonly group?: Group;
  readonly read: Reader<T>;
  /** The default. If it is undefined, the pattern or target decides. */
  readonly fallback: T | undefined;
  /** How the help describes a default of undefined. */
  readonly fallbackText?: string;
  /** The flag may be repeated, or given a comma-separated list. */
  readonly many?: boolean;
  /** The flag may be repeated. The parser receives all values together, as a JSON array. Needs `data`. */
  readonly repeats?: boolean;
  /** A repeated flag is refused, because users would expect both values to apply. Otherwise the last one wins. */
  readonly once?: boolean;
  /** The config file may hold an object or array, which is passed to the parser as JSON. */
  readonly data?: boolean;
  /** When the setting is refused, because the run would ignore it. Default: never. */
  readonly restrictions?: readonly RestrictionName[];
}

export const row = <T>(row: Row<T>): Row<T> => row;

/** A setting that is undefined by default. `fallbackText` says what happens then. */
export const optional = <T>(row: Omit<Row<T>, 'fallback'> & { readonly fallbackText: string }): Row<T | undefined> => ({
  ...row,
  fallback: undefined,
});

const changed = <Rows extends Readonly<Record<string, Row<unknown>>>>(
  rows: Rows,
  change: (one: Row<unknown>) => Partial<Row<unknown>>,
): Rows => Object.fromEntries(Object.entries(rows).map(([name, one]) => [name, { ...one, ...change(one) }])) as Rows;

export const inGroup = <Rows extends Readonly<Record<string, Row<unknown>>>>(group: Group, rows: Rows): Rows =>
  changed(rows, () => ({ group }));

/** Adds the same restrictions to each row. */
export const restricted = <Rows extends Readonly<Record<string, Row<unknown>>>>(
  rows: Rows,
  names: readonly RestrictionName[],
): Rows => changed(rows, ({ restrictions = [] }) => ({ restrictions: [...restrictions, ...names] }));
