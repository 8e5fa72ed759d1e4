/** One setting: its flag, its help, and how its text is read. Its key in the table names it in the config file. */
import type { Reader } from './values.ts';

export interface Row<T> {
  /** As commander wants them: `-w, --world <world>`; a row without `<value>` is a switch. */
  readonly flags: string;
  /** How Maelstrom spells it, and reads it where that differs: understood too, and not in the help. */
  readonly also?: { readonly flags: string; readonly read?: Reader<T> };
  /** The name that it had before: flag, variable and key of that name are still understood. */
  readonly former?: string;
  readonly about: string;
  readonly read: Reader<T>;
  /** Where nothing was said; undefined leaves the choice to the run. */
  readonly fallback: T | undefined;
  /** What undefined comes to, in words. */
  readonly fallbackText?: string;
  /** May be given more than once, or with commas between. */
  readonly many?: boolean;
  /** The config file may hold data in place of text; it is read as JSON. */
  readonly data?: boolean;
}

export const row = <T>(row: Row<T>): Row<T> => row;
