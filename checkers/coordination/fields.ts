import type { Json } from '../../harness/core/model/types.ts';

/** Returns a numeric field of a JSON object, or undefined if there is none. */
export function numberIn(data: Json | undefined, field: string): number | undefined {
  if (typeof data !== 'object' || data === null) return undefined;
  const value = (data as { readonly [key: string]: Json })[field];
  return typeof value === 'number' ? value : undefined;
}
