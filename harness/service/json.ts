import type { Json } from '../core/model/types.ts';

/**
 * A user's value as the history will store it, so that a stored history gets the same verdict. Database drivers return dates and
 * big integers, which become text.
 */
export function toJson(value: unknown): Json {
  const text = JSON.stringify(value, (_, item: unknown) => {
    if (typeof item === 'bigint') return String(item);
    if (item instanceof Set) return [...item];
    return item instanceof Map ? Object.fromEntries(item) : item;
  });
  return text === undefined ? null : (JSON.parse(text) as Json);
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
