/** The text that stands for a number, for a store of values that are not indexed. */

import { z } from 'zod';
import { padded, unpadded } from '../parts/rows/padding.ts';
import type { IndexedRow } from './options.ts';

export const textOf = (value: number): string => padded(`v${value}`);

export const textsOf = (rows: readonly IndexedRow[]): Record<string, string> =>
  Object.fromEntries(rows.map(({ key, value }) => [key, textOf(value)]));

/** A damaged one is for the checker to report. */
export const storedText = z
  .string()
  .regex(/^v\d+\./)
  .transform((text) => {
    const value = Number.parseInt(text.slice(1), 10);
    return text === textOf(value) ? value : unpadded(text);
  });
