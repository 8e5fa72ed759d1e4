/**
 * Options of workloads and nemeses come from patterns, config files and flags, so they are JSON and may be wrong: they are
 * read here, with a default, and a wrong one is refused by name instead of becoming NaN somewhere in a generator.
 */

import type { JsonObject } from '../model/types.ts';
import { HarnessError } from './errors.ts';

/** @param owner whose options they are, for whoever gave a wrong one; every reader throws a HarnessError for that */
export function optionReaders(owner: 'nemesis' | 'workload') {
  const refuse = (name: string, value: unknown, hint: string): never => {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The ${owner} option \`${name}\` is ${JSON.stringify(value)}.`,
      hint,
    });
  };
  return {
    refuse,
    /** A number of at least `min`. */
    numberOption(options: JsonObject, name: string, fallback: number, min = 0): number {
      const value = options[name];
      if (value === undefined) return fallback;
      if (typeof value === 'number' && Number.isFinite(value) && value >= min) return value;
      return refuse(name, value, `Give a number of at least ${min}, or leave it out for ${fallback}.`);
    },
    stringOption<F extends string | undefined>(options: JsonObject, name: string, fallback: F): string | F {
      const value = options[name];
      if (value === undefined) return fallback;
      if (typeof value === 'string') return value;
      const without = fallback === undefined ? '' : ` for \`${fallback}\``;
      return refuse(name, value, `Give a string, or leave it out${without}.`);
    },
    choiceOption<const T extends string>(options: JsonObject, name: string, choices: readonly T[], fallback: T): T {
      const value = options[name];
      if (value === undefined) return fallback;
      const found = choices.find((choice) => choice === value);
      return found ?? refuse(name, value, `It is one of ${choices.join(', ')}; left out it is ${fallback}.`);
    },
    booleanOption(options: JsonObject, name: string, fallback: boolean): boolean {
      const value = options[name];
      if (value === undefined) return fallback;
      if (typeof value === 'boolean') return value;
      return refuse(name, value, `Give true or false, or leave it out for ${fallback}.`);
    },
  };
}
