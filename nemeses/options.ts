/** How nemeses read their options, before anything is hit: some are of a kind that only they have. */

import type { JsonObject, Nanos } from '../harness/core/model/types.ts';
import { optionReaders } from '../harness/core/util/options.ts';

export const { numberOption, stringOption, choiceOption, refuse } = optionReaders('nemesis');

/** The names that are read there, for nemeses that are made by the dozen. It must read all, whatever it finds. */
export function namesRead(read: (options: JsonObject) => unknown): readonly string[] {
  const names = new Set<string>();
  const noted = (_: object, name: string | symbol): undefined => {
    names.add(String(name));
  };
  read(new Proxy({}, { get: noted }));
  return [...names];
}

/** From 0 to 1. */
export function shareOption(options: JsonObject, name: string, fallback: number): number {
  const share = numberOption(options, name, fallback);
  return share <= 1 ? share : refuse(name, share, `Give a number from 0 to 1, or leave it out for ${fallback}.`);
}

/** Milliseconds in the option, nanoseconds in the answer. */
export const durationOption = (options: JsonObject, name: string, fallbackMs: number): Nanos =>
  Math.round(numberOption(options, name, fallbackMs) * 1_000_000);

/** Left out it is empty. */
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
    return refuse(name, text, 'Give a regular expression, such as `^log-`, or leave it out.');
  }
}
