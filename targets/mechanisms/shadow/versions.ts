/**
 * What the old and the new version make of a write: a receipt. The new one has a bug for some inputs, and throws for others; a
 * comparison has to find both, and nothing else.
 */
import type { Json } from '../../../harness/core/model/types.ts';

const numberOf = (input: Json): number => Number(Array.isArray(input) ? input[1] : input);

/** How the new version differs from the old one for this input. */
export function differs(input: Json): 'receipt' | 'error' | undefined {
  const number = numberOf(input);
  if (number % 11 === 0) return 'error';
  return number % 7 === 0 ? 'receipt' : undefined;
}

export const receiptOf = (input: Json, isNew: boolean): number =>
  ((numberOf(input) * 31) % 997) + (isNew && differs(input) === 'receipt' ? 1 : 0);
