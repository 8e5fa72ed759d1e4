/** Readers for the options of nemeses. A nemesis reads all of its options before it injects anything. */

import type { JsonObject, Nanos } from '../harness/core/model/types.ts';
import { optionReaders } from '../harness/core/util/options.ts';

export const { numberOption, stringOption, choiceOption, refuse } = optionReaders('nemesis');

/** Returns the names of the options that `read` accesses. It must access all of them unconditionally. */
export function accessedOptions(read: (options: JsonObject) => unknown): readonly string[] {
  const names = new Set<string>();
  const record = (_: object, name: string | symbol): undefined => {
    names.add(String(name));
  };
  read(new Proxy({}, { get: record }));
  return [...names];
}

/** Reads a number from 0 to 1. */
export function shareOption(options: JsonObject, name: string, fallback: number): number {
  const share = numberOption(options, name, fallback);
  return share <= 1 ? share : refuse(name, share, `Give a number from 0 to 1. Default: ${fallback}.`);
}

/** Reads milliseconds, or text such as `'2s'`, and returns nanoseconds. */
export const durationOption = (options: JsonObject, name: string, fallbackMs: number): Nanos =>
  Math.round(numberOption(options, name, fallbackMs) * 1_000_000);

/** Reads an object. Default: `{}`. */
export function objectOption(options: JsonObject, name: string): JsonObject {
  const { [name]: value = {} } = options;
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as JsonObject;
  return refuse(name, value, 'Give an object, such as {"throttle": 100}.');
}

export function patternOption(options: JsonObject, name: string): RegExp | undefined {
  const text = stringOption(options, name, undefined);
  try {
    return text === undefined ? undefined : new RegExp(text);
  } catch {
    return refuse(name, text, 'Give a regular expression, such as `^log-`.');
  }
}
