/** Parsers for the values of settings. Each error quotes the value and says what is accepted. */
import { closest, distance } from 'fastest-levenshtein';
import type { Nanos } from '../../harness/core/model/types.ts';
import { parseDuration } from '../../harness/core/util/duration.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { imageText, parseImages } from '../../harness/core/util/image-choice.ts';

/** Parses one value. `name` is the setting as the user wrote it, such as `--seeds` or `PITCHPOLE_SEEDS`. */
export type Reader<T> = (text: string, name: string) => T;

export const wholeNumber =
  (min: number, max: number): Reader<number> =>
  (text, name) => {
    const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
    if (value >= min && value <= max) return value;
    throw badValue(text, name, `a whole number from ${min} to ${max.toLocaleString('en-US')}`);
  };

export const countOrAll: Reader<number | 'all'> = (text, name) => {
  if (text === 'all') return text;
  if (/^\d+$/.test(text) && Number(text) >= 1) return Number(text);
  throw badValue(text, name, 'a whole number of at least 1, or `all`');
};

export const maxNodes = 99;

/** A number of nodes, or Maelstrom's list of node names. Targets name their own nodes, so only the length is used. */
export const nodeCount: Reader<number> = (text, name) => {
  if (/^\d+$/.test(text)) return wholeNumber(1, maxNodes)(text, name);
  const names = text.split(/,\s*/);
  const first = names.includes('n0') ? 0 : 1;
  if (names.length <= maxNodes && names.every((_, index) => names.includes(`n${first + index}`))) return names.length;
  throw badValue(text, name, `a whole number from 1 to ${maxNodes}, or consecutive names such as n1,n2,n3`);
};

export const positiveNumber: Reader<number> = (text, name) => {
  const value = Number(text);
  if (text.trim() !== '' && Number.isFinite(value) && value > 0) return value;
  throw badValue(text, name, 'a number above 0');
};

/** Seeds are 32 bits wide and are printed in hexadecimal. */
export const seed: Reader<number> = (text, name) => {
  const value = /^(0x[0-9a-f]{1,8}|\d+)$/i.test(text) ? Number(text) : Number.NaN;
  if (value <= 0xffff_ffff) return value;
  throw badValue(text, name, 'a number from 0 to 4294967295, such as 7 or 0x5eed1a7e');
};

export const duration: Reader<Nanos> = (text, name) => {
  const nanos = parseDuration(text) ?? 0;
  if (nanos > 0) return nanos;
  throw badValue(text, name, 'a duration with a unit, such as 500ms, 30s or 2m');
};

export const durationOrZero: Reader<Nanos> = (text, name) =>
  text === '0' || parseDuration(text) === 0 ? 0 : duration(text, name);

/** Maelstrom's flags take durations without a unit. */
const withDefaultUnit =
  (unit: 's' | 'ms'): Reader<Nanos> =>
  (text, name) =>
    duration(/^\d+(\.\d+)?$/.test(text) ? `${text}${unit}` : text, name);
export const secondsOrDuration = withDefaultUnit('s');
export const millisecondsOrDuration = withDefaultUnit('ms');

/** A total, or a number per node such as `2n`. */
export type ClientCount = number | `${number}n`;

export const clientCount: Reader<ClientCount> = (text, name) => {
  const match = /^(\d+)(n?)$/.exec(text);
  const count = Number(match?.[1] ?? 0);
  if (count < 1 || count > 1000) throw badValue(text, name, 'a whole number from 1 to 1,000, or 2n for two per node');
  return match?.[2] === 'n' ? `${count}n` : count;
};

export function clientsFor(count: ClientCount | undefined, nodes: number | undefined): number | undefined {
  if (typeof count !== 'string') return count;
  if (nodes !== undefined) return Number.parseInt(count, 10) * nodes;
  throw badValue(count, '--concurrency', 'a number of clients, or set the number of nodes with --nodes');
}

export const choice =
  <const T extends string>(...choices: readonly T[]): Reader<T> =>
  (text, name) => {
    const found = choices.find((candidate) => candidate === text);
    if (found !== undefined) return found;
    throw badValue(text, name, `one of ${choices.join(', ')}`, suggestion(text, choices, ''));
  };

/** Reads `buggy` or one of the others. `flawed` is another name for it. */
export const variant =
  <const T extends string>(...others: readonly T[]): Reader<T | 'buggy'> =>
  (text, name) =>
    choice<T | 'buggy'>('buggy', ...others)(text === 'flawed' ? 'buggy' : text, name);

export const pattern: Reader<string> = (text, name) => {
  try {
    new RegExp(text);
    return text;
  } catch {
    throw badValue(text, name, 'a regular expression');
  }
};

export const word: Reader<string> = (text, name) => {
  if (text !== '') return text;
  throw badValue(text, name, 'a non-empty value');
};

/** One value, or a JSON array of them. */
export const words: Reader<readonly string[]> = (text, name) => {
  const items: unknown = /^\[("|\]$)/.test(text) ? JSON.parse(text) : [text];
  return (items as readonly unknown[]).map((item) => word(String(item), name));
};

/** Images with or without services, as text or JSON. The result is in the form `shop:rc1,db=postgres:17`. */
export const images: Reader<string> = (text, name) => {
  let value: unknown = text;
  try {
    if (/^[[{]/.test(text)) value = JSON.parse(text);
  } catch {
    // Reported below.
  }
  const choices = parseImages(value);
  if (choices !== undefined) return choices.map(imageText).join(',');
  const given = Array.isArray(value) ? value.find((item) => parseImages(item) === undefined) : text;
  throw badValue(
    typeof given === 'string' ? given : text,
    name,
    'an image, or a service and its image, such as api=shop:rc1',
  );
};

/** The value of a switch in the environment or the config file. On the command line, a switch takes no value. */
export const yesOrNo: Reader<boolean> = (text, name) => {
  if (['1', 'true', 'yes'].includes(text)) return true;
  if (['0', 'false', 'no', ''].includes(text)) return false;
  throw badValue(text, name, 'true or false');
};

/** The error for an unknown name. It suggests a similar name, or lists all of them. */
export const noSuch = (
  kind: string,
  name: string,
  names: readonly string[],
  code: 'bad-usage' | 'no-match' = 'bad-usage',
): HarnessError =>
  new HarnessError({
    code,
    message: `There is no ${kind} \`${name}\`.`,
    hint: suggestion(name, names, `Available: ${names.join(', ')}.`),
  });

/** Returns "Did you mean `x`?", or `otherwise` if no candidate is similar. */
export function suggestion(text: string, candidates: readonly string[], otherwise: string): string {
  if (candidates.length === 0 || text === '') return otherwise;
  const lower = text.toLowerCase();
  const near = candidates.find((candidate) => candidate.endsWith(`/${lower}`)) ?? closest(lower, candidates);
  const limit = Math.max(2, Math.floor(near.length / 3));
  return near.endsWith(`/${lower}`) || distance(lower, near) <= limit ? `Did you mean \`${near}\`?` : otherwise;
}

export const badValue = (text: string, name: string, expected: string, suggested = ''): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `${name} does not take \`${text}\`.`,
    hint: suggested === '' ? `Give ${expected}.` : `${suggested} It takes ${expected}.`,
  });
