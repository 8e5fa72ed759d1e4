/**
 * Readers for the options of workloads and nemeses. Options are JSON from patterns, config files and flags, so an invalid
 * one is refused here by name, before it can become NaN in a generator.
 */

import { resolveOption } from '../model/inputs.ts';
import type { JsonObject } from '../model/types.ts';
import { HarnessError } from './errors.ts';

/** Each reader throws a HarnessError for an invalid value. `owner` is named in its message. */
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
    /** Reads a number of at least `min`. If the name ends in `Ms`, text such as `'2s'` is converted to milliseconds. */
    numberOption(options: JsonObject, name: string, fallback: number, min = 0): number {
      const value = options[name];
      if (value === undefined) return fallback;
      const number = resolveOption(value, name);
      if (typeof number === 'number' && Number.isFinite(number) && number >= min) return number;
      const orDuration = name.endsWith('Ms') ? ', or a duration such as "2s"' : '';
      return refuse(name, value, `Give a number of at least ${min}${orDuration}. Default: ${fallback}.`);
    },
    stringOption<F extends string | undefined>(options: JsonObject, name: string, fallback: F): string | F {
      const value = options[name];
      if (value === undefined) return fallback;
      if (typeof value === 'string') return value;
      return refuse(name, value, `Give a string.${fallback === undefined ? '' : ` Default: \`${fallback}\`.`}`);
    },
    choiceOption<const T extends string>(options: JsonObject, name: string, choices: readonly T[], fallback: T): T {
      const value = options[name];
      if (value === undefined) return fallback;
      const found = choices.find((choice) => choice === value);
      return (
        found ??
        refuse(name, value, `Give one of ${choices.join(', ')}.${fallback === '' ? '' : ` Default: ${fallback}.`}`)
      );
    },
    booleanOption(options: JsonObject, name: string, fallback: boolean): boolean {
      const value = options[name];
      if (value === undefined) return fallback;
      if (typeof value === 'boolean') return value;
      return refuse(name, value, `Give true or false. Default: ${fallback}.`);
    },
  };
}
