/** Durations as users write them. Text is converted to a number once, at the public API; all other code sees numbers. */
import type { Nanos } from '../model/types.ts';
import { HarnessError } from './errors.ts';

/** A duration with a unit: `'500ms'`, `'2s'`, `'1.5m'`, `'1h'` or `'7d'`. */
export type DurationText = `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`;

/** Text such as `'2s'`, or a number of nanoseconds such as `seconds(2)`. */
export type Duration = Nanos | DurationText;

/** `Options`, except that each field whose name ends in `Ms` also accepts text such as `'2s'`. */
export type WithDurationText<Options> = {
  [Name in keyof Options]: Name extends `${string}Ms` ? Options[Name] | DurationText : Options[Name];
};

const nanosPerUnit: Readonly<Record<string, number>> = { ms: 1e6, s: 1e9, m: 60e9, h: 3600e9, d: 86_400e9 };

/** Returns nanoseconds, or undefined if the text is not a number followed by a unit. */
export function parseDuration(text: string): Nanos | undefined {
  const [, amount, unit = ''] = /^(\d*\.?\d+) ?(ms|s|m|h|d)$/.exec(text) ?? [];
  return amount === undefined ? undefined : Math.round(Number(amount) * (nanosPerUnit[unit] as number));
}

/** Converts text to nanoseconds and returns a number unchanged. `name` is the field to name in an error. */
export function toNanos(duration: number | string, name: string): Nanos {
  if (typeof duration !== 'string') return duration;
  const nanos = parseDuration(duration);
  if (nanos !== undefined) return nanos;
  throw new HarnessError({
    code: 'bad-usage',
    message: `Invalid duration for \`${name}\`: ${JSON.stringify(duration)}.`,
    hint: 'Give a number with a unit, such as "500ms", "2s" or "1m".',
  });
}

/** Converts text to milliseconds and returns a number unchanged. */
export const toMillis = (duration: number | string, name: string): number =>
  typeof duration === 'string' ? toNanos(duration, name) / 1e6 : duration;

/** Converts the text in each field whose name ends in `Ms` to milliseconds. Returns the same object if there is none. */
export function resolveMillis<Options>(options: WithDurationText<Options>): Options {
  const converted = Object.entries(options ?? {})
    .filter((entry): entry is [string, string] => entry[0].endsWith('Ms') && typeof entry[1] === 'string')
    .map(([name, text]) => [name, toMillis(text, name)]);
  return (converted.length === 0 ? options : { ...options, ...Object.fromEntries(converted) }) as Options;
}
