/** Errors for mistakes in the definition of a service. A config file is not always type-checked. */

import { closest, distance } from 'fastest-levenshtein';
import { truncate } from '../core/measure/format.ts';
import { HarnessError } from '../core/util/errors.ts';
import { toJson } from './json.ts';

export const mistake = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message, hint });

/** @param owner starts the sentence, such as "The action `order`" */
export function refuseUnknownKeys(owner: string, options: object, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null) {
    throw mistake(`${owner} needs an object of options, not ${preview(options)}.`, `It takes ${known.join(', ')}.`);
  }
  const unknown = Object.keys(options).find((key) => !known.includes(key));
  if (unknown !== undefined) throw mistake(`${owner} has no option \`${unknown}\`.`, suggestion(unknown, known));
}

export function suggestion(given: string, known: readonly string[]): string {
  if (known.length === 0) return 'Remove it.';
  const nearest = closest(given, known);
  const isTypo = distance(given.toLowerCase(), nearest.toLowerCase()) <= Math.max(2, given.length / 3);
  const spelledOut = known.find((name) => given.length >= 3 && name.startsWith(given));
  if (!isTypo && spelledOut !== undefined) return `Did you mean \`${spelledOut}\`?`;
  return isTypo ? `Did you mean \`${nearest}\`?` : `Use one of ${known.join(', ')}.`;
}

export function requireFunction(owner: string, name: string, value: unknown, example: string): void {
  if (typeof value === 'function') return;
  throw mistake(`${owner} needs a function as \`${name}\`, not ${preview(value)}.`, `For example: ${example}`);
}

/** A value as JSON, short enough for a sentence. */
export function preview(value: unknown): string {
  if (value instanceof Promise) return 'a promise';
  const text =
    typeof value === 'bigint' || typeof value === 'number'
      ? String(value)
      : value === undefined
        ? 'undefined'
        : JSON.stringify(toJson(value));
  return truncate(text, 100);
}
