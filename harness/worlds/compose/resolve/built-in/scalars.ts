/** Strings, numbers, sizes, durations and paths. Interpolation yields strings, so numbers and booleans accept them too. */
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { asString, expected, type Field, jsonInteger, omitEmpty } from './fields.ts';
import type { Context } from './problems.ts';

export const string: Field = { read: asString };

export const matching = (pattern: RegExp, kind: string): Field => ({
  read: (value) => (pattern.test(asString(value)) ? value : expected(kind, value)),
});

export const oneOf = (...choices: string[]): Field =>
  matching(new RegExp(`^(${choices.join('|')})$`), choices.join(' or '));

/** Any scalar, formatted as Go does: `1.50` becomes `1.5`, and `1000000.0` becomes `1e+06`. */
export function stringify(value: unknown): string {
  if (value instanceof Date && value.toJSON()) return value.toJSON().replace(/T(.{8}).*/, ' $1 +0000 UTC');
  if (typeof value === 'object' || Number.isNaN(value)) return expected('a string or a number', value);
  if (typeof value !== 'number') return String(value);
  if (value === 0) return Object.is(value, -0) ? '-0' : '0';
  const isShort = Math.abs(value) >= 1e-4 && Math.abs(value) < 1e6;
  return isShort ? String(value) : value.toExponential().replace(/(?<=e[-+])\d$/, '0$&');
}

export const boolean: Field = {
  read(value) {
    if (/^(true|y|yes|on)$/i.test(stringify(value))) return true;
    return /^(false|n|no|off)$/i.test(stringify(value)) ? false : expected('true or false', value);
  },
};

export const integer: Field = {
  read: (value) => (/^[-+]?\d+$/.test(stringify(value)) ? BigInt(stringify(value)) : expected('an integer', value)),
  print: jsonInteger,
};

/** Compose keeps these in 32 bits, and prints the shortest decimal that identifies the value. */
export const float: Field = omitEmpty({
  read(value) {
    if (!/^(\d+\.?\d*|\.\d+)$/.test(stringify(value))) expected('a number', value);
    const rounded = Math.fround(Number(value));
    const candidates = Array.from({ length: 9 }, (_, index) => Number(rounded.toPrecision(index + 1)));
    return candidates.find((candidate) => Math.fround(candidate) === rounded);
  },
});

export const bytes: Field = omitEmpty({
  read(value) {
    if (/^-?\d+$/.test(stringify(value)) && typeof value !== 'number') return BigInt(stringify(value));
    const [, count, unit = ''] = /^(\d+\.?\d*|\.\d+) ?(?:([kmgtp])(?:i?b)?|b)?$/i.exec(asString(value)) ?? [];
    const size = Math.trunc(Number(count) * 1024 ** ['', ...'kmgtp'].indexOf(unit.toLowerCase()));
    return size < 2 ** 63 ? BigInt(size) : expected('a size such as 512m', value);
  },
  print: String,
});

const SECOND = 1e9;
const UNITS = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: SECOND, m: 60e9, h: 3600e9, d: 86_400e9, w: 604_800e9 };
const DURATION_PART = /(?=\.?\d)(\d*)(?:\.(\d*))?(ns|us|µs|ms|s|m|h|d|w)/g;

export const duration: Field = {
  read(value) {
    const text = asString(value);
    if (text === '' || (text !== '0' && text.replace(DURATION_PART, '') !== ''))
      expected('a duration such as 1m30s', text);
    let nanoseconds = 0;
    for (const [, whole, fraction = '', name] of text.matchAll(DURATION_PART)) {
      const unit = UNITS[name as keyof typeof UNITS];
      nanoseconds += Number(whole) * unit + Math.trunc(Number(fraction) * (unit / 10 ** fraction.length));
    }
    return nanoseconds < 1e18 ? nanoseconds : expected('a shorter duration', text);
  },
  print(nanoseconds: number) {
    if (nanoseconds > 0 && nanoseconds < SECOND) {
      const unit = nanoseconds < 1e3 ? 'ns' : nanoseconds < 1e6 ? 'µs' : 'ms';
      return `${nanoseconds / UNITS[unit]}${unit}`;
    }
    const [hours, minutes] = [Math.floor(nanoseconds / UNITS.h), Math.floor(nanoseconds / UNITS.m)];
    const seconds = ((nanoseconds % UNITS.m) / SECOND).toFixed(9).replace(/\.?0+$/, '');
    return `${hours ? `${hours}h` : ''}${minutes ? `${minutes % 60}m` : ''}${seconds}s`;
  },
};

export function absolutePath(value: unknown, { folder, variables }: Context): string {
  const text = asString(value);
  if (text.startsWith('~')) return resolve(join(variables.get('HOME') ?? homedir(), text.slice(1)));
  return isAbsolute(text) || /^[a-z]:[/\\]/i.test(text) ? text : resolve(folder, text);
}

export const path: Field = { read: absolutePath };
