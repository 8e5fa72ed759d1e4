/** The moments of a lead-up that a reader can choose. The URL has the ID of the chosen one. */
import type { Nanos } from '#harness/core/model/types';
import type { CaseTrace, Row } from '#reports/search/trace';

/** A row of the lead-up, or any time between them. */
export interface Moment {
  /** The row's, or a time such as `2.5s`. */
  readonly id: string;
  readonly at: Nanos;
  readonly row?: Row;
}

/** In the form that `inspect --at` takes. */
export const timeId = (at: Nanos): string => `${Math.ceil(at / 1e3) / 1e6}s`;

/** An unknown ID gives the end of the lead-up. */
export function momentOf({ rows, from, to }: CaseTrace, id: string): Moment {
  if (/^\d+(\.\d+)?s$/.test(id)) return { id, at: Math.min(to, Math.max(from, Number.parseFloat(id) * 1e9)) };
  const row = rows.find((one) => one.id === id) ?? (rows.at(-1) as Row);
  return { id: row.id, at: row.at, row };
}
