/** Makes single values comparable between runs. What a value means follows from the run's names and clock, never from its field's name. */

import { escapeRegExp } from 'es-toolkit';
import { memoizedText } from '#harness/core/secrets/records';
import { looksGenerated } from '../plan/hints.ts';

/** What is needed to compare the values of a run with those of another. */
export interface Origin {
  /** The fresh name of each user. */
  readonly keys: readonly string[];
  /** The Unix time in milliseconds. */
  readonly clock: number;
  /** A name for each long ID that is the same in every run, and so is not generated. */
  readonly constants: ReadonlyMap<string, string>;
}

/** Replaces what differs between runs in a text. */
export type Clean = (text: string) => string;

const date = /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d(\.\d+)?)?(Z|[+-][\d:]+)?/g;
const timeOfDay = /\b\d\d:\d\d:\d\d\b/g;
/** It may be a Unix time, in seconds or in a smaller unit. */
const longNumber = /\b(\d{10})(\d{3}){0,3}(\.\d+)?\b/g;
const host = /\b(localhost|\d{1,3}(\.\d{1,3}){3})/;
const port = /(:|%3A)\d+/;
/** Links contain the published port, which differs between replicas and restarts. */
const address = new RegExp(host.source + port.source, 'gi');
const hostOrAddress = new RegExp(`${host.source}(${port.source})?`, 'gi');
const uuid = /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/gi;
const longId = new RegExp(`${uuid.source}|${/\b(?!\d+\b)[\da-f]{24}[\da-f]*\b/.source}`, 'gi');
/** Times as pages show them. */
const writtenTimes = [
  /\d{4}[-/]\d\d[-/]\d\d([T ][\d:.]+(Z|[+-][\d:]+)?)?/,
  /\d\d?[./]\d\d?[./]\d{4}/,
  /\d\d?:\d\d(:\d\d)?( ?[ap]\.?m\.?)?/,
  /(\w+, )?(\d\d? )?\b(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\.? (\d\d?, )?\d{4}/,
  /\b1\d{9,18}(\.\d+)?/,
];
const writtenTime = new RegExp(writtenTimes.map(({ source }) => `\\b${source}`).join('|'), 'gi');

const day = 86_400_000;

export const longIdsIn = (value: unknown): readonly string[] => JSON.stringify(value).match(longId) ?? [];

/** A date becomes its distance from the run's clock, such as `<time +30 d>`. Another name with the same start is an earlier run's. */
export function cleaner({ keys, clock, constants }: Origin): Clean {
  const prefix = keys[0]?.replace(/\d{6}$/, '') ?? '\0';
  const names = new Map(keys.map((key, index) => [key.toLowerCase(), index === 0 ? '<name>' : '<other name>']));
  const name = new RegExp(`${escapeRegExp(prefix)}\\d{6}`, 'gi');
  function timeOf(at: number): string {
    // Rounds up at 14.4 hours, which is more than any time zone, and no usual lifetime.
    const days = Math.floor(Math.abs(at - clock) / day + 0.4);
    return days > 0 ? `<time ${at > clock ? '+' : '-'}${days} d>` : '<time>';
  }
  return memoizedText((text) =>
    text
      .replace(name, (found) => names.get(found.toLowerCase()) ?? '<earlier>')
      .replace(address, '<address>')
      .replace(longId, (id) => constants.get(id) ?? '<id>')
      .replace(date, (_, days, minutes) => timeOf(Date.parse(`${days}T${minutes}Z`)))
      .replace(longNumber, (found, whole) => (timeOf(1000 * whole) === '<time>' ? '<time>' : found))
      .replace(timeOfDay, '<time>'),
  );
}

const longWord = /[\w+]{10}[\w+]*/g;
/** A short text such as `edited 3 minutes ago`. */
const relativeTime = /^.{0,40}\b(ago|just now)\b.{0,20}$/is;

/**
 * A coarser `cleaner`, for comparing a replay with a recording that may be from another day and host. It also hides how far away
 * a date is, and every generated word, so it must not decide a finding.
 */
export const general: Clean = (text) =>
  text
    .replace(hostOrAddress, '‹host›')
    .replace(uuid, '‹id›')
    .replace(writtenTime, '‹time›')
    .replace(longWord, (word) => (looksGenerated(word) ? '‹id›' : word))
    .replace(relativeTime, '‹time›');

/** Replaces names in any case, the longest first. The keys are in lower case. */
export function renamer(placeholders: ReadonlyMap<string, string>): Clean {
  const names = [...placeholders.keys()].sort((a, b) => b.length - a.length);
  const pattern = new RegExp(names.map(escapeRegExp).join('|') || '(?!)', 'gi');
  return (text) => text.replace(pattern, (found) => placeholders.get(found.toLowerCase()) ?? found);
}

const onlyDate = new RegExp(`^${date.source}$`);

/** By how many minutes a date moved. NaN unless that is a round number, which shows that it was computed and not read from a clock. */
export function shiftOf(before: string, after: string): number {
  const [from, to] = [onlyDate.exec(before), onlyDate.exec(after)];
  if (from === null || to === null || from[3] !== to[3] || from[5] !== to[5]) return Number.NaN;
  const minutes = (Date.parse(`${to[1]}T${to[2]}Z`) - Date.parse(`${from[1]}T${from[2]}Z`)) / 60_000;
  // Longer shifts show in the comparison in days.
  return from[3] !== undefined && minutes % 5 === 0 && Math.abs(minutes) <= 2 * 24 * 60 ? minutes : Number.NaN;
}

const decimals = 18;

/** By how much the sum of the numbers among the values rose, exactly. Empty for zero. */
export function riseOf(before: readonly string[], after: readonly string[]): string {
  const sumOf = (values: readonly string[]): bigint => values.reduce((sum, text) => sum + amountOf(text), 0n);
  const rise = sumOf(after) - sumOf(before);
  const digits = String(rise < 0n ? -rise : rise).padStart(decimals + 1, '0');
  return rise === 0n
    ? ''
    : `${rise < 0n ? '-' : ''}${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`.replace(/\.?0*$/, '');
}

/** A date counts in days. With leading zeros, digits are a code, such as a path in a tree. */
function amountOf(text: string): bigint {
  // The last digits of a float, as in 0.30000000000000004, depend on the values before it.
  const isFloat = text.length > 15 && text.includes('.') && String(Number(text)) === text;
  const number = isFloat ? Number(text).toPrecision(12) : text.replace(/^<time \+?(-?\d+) d>$/, '$1');
  const [, whole = '0', fraction = ''] = /^(-?(?:0|[1-9]\d*))(?:\.(\d+))?$/.exec(number) ?? [];
  return BigInt(whole + fraction.padEnd(decimals, '0').slice(0, decimals));
}
