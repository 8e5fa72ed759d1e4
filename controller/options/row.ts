/** A row of the option table: one setting, with its flag, help text and parser. */
import type { Reader } from './values.ts';

/** The heading under which `--help` and the reference list a setting. */
export type Group =
  | 'Selection'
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
}

export const row = <T>(row: Row<T>): Row<T> => row;

/** A setting that is undefined by default. `fallbackText` says what happens then. */
export const optional = <T>(row: Omit<Row<T>, 'fallback'> & { readonly fallbackText: string }): Row<T | undefined> => ({
  ...row,
  fallback: undefined,
});

export const inGroup = <Rows extends Readonly<Record<string, Row<unknown>>>>(group: Group, rows: Rows): Rows =>
  Object.fromEntries(Object.entries(rows).map(([name, row]) => [name, { ...row, group }])) as Rows;
