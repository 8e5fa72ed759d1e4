/** Formats figures and text for messages and reports. Independent of the locale, so output is the same on every machine. */

import type { Nanos } from '../model/types.ts';

const notAvailable = 'n/a';

/** Formats a number with thousands separators: `1,782,832`. */
export function formatCount(count: number): string {
  if (!Number.isFinite(count)) return notAvailable;
  return String(count).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));
}

/**
 * Formats a share from 0 to 1: `99%`, `12.5%`, `0.04%`. Only 0 gives `0%` and only 1 gives `100%`.
 * A share of nothing (0 / 0) gives `n/a`.
 */
export function percent(share: number): string {
  if (!Number.isFinite(share)) return notAvailable;
  const value = 100 * share;
  if (Math.abs(value) < 1) return `${Number(value.toPrecision(2))}%`;
  let decimals = 1;
  while (share !== 1 && decimals < 10 && Number(value.toFixed(decimals)) === 100) decimals++;
  return `${formatCount(Number(value.toFixed(decimals)))}%`;
}

/** Formats a duration in nanoseconds: `250 µs`, `1.5 ms`, `82 ms`, `1.25 s`, `90 s`. */
export function formatDuration(duration: Nanos): string {
  if (!Number.isFinite(duration)) return notAvailable;
  const size = Math.abs(duration);
  const scaled = (unit: number, decimals: number): string => formatCount(Number((duration / unit).toFixed(decimals)));
  if (size === 0) return '0 ms';
  if (size < 999.5) return `${scaled(1, 0)} ns`;
  if (size < 999.5e3) return `${scaled(1e3, 0)} µs`;
  if (size < 999.5e6) return `${scaled(1e6, size < 10e6 ? 1 : 0)} ms`;
  return `${scaled(1e9, 2)} s`;
}

const longUnits = [
  { length: 86_400e9, format: (count: number) => counted(count, 'day') },
  { length: 3600e9, format: (count: number) => `${count} h` },
  { length: 60e9, format: (count: number) => `${count} min` },
];
const longFrom = 300e9;

/**
 * Formats a time that may be long, such as a TTL: `30 days`, or `15 min 200 ms`. It keeps the small rest, so that a time just beyond
 * its limit does not look like the limit. Below five minutes, it is `formatDuration`.
 */
export function formatLongDuration(duration: Nanos): string {
  if (!Number.isFinite(duration) || duration < longFrom) return formatDuration(duration);
  const parts: string[] = [];
  let rest = Math.round(duration / 10e6) * 10e6;
  for (const { length, format } of longUnits) {
    if (rest >= length) parts.push(format(Math.floor(rest / length)));
    rest %= length;
  }
  if (rest > 0) parts.push(formatDuration(rest));
  return parts.join(' ');
}

/** Cuts a text to at most `limit` characters, of which the last is then `…`. */
export const truncate = (text: string, limit: number): string =>
  text.length > limit ? `${text.slice(0, limit - 1)}…` : text;

/**
 * Escapes control and bidirectional characters and strips colours, so that output of the system under test cannot control the
 * terminal or disguise itself.
 */
export const visible = (text: string): string =>
  text
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(
      /(?![\t\n])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu,
      (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );

/** @example counted(3, 'write') // 3 writes */
export const counted = (count: number, noun: string, many = `${noun}s`): string =>
  `${formatCount(count)} ${count === 1 ? noun : many}`;

/** For names that would mislead: "False positive" reads as a mistake of the test, and not of the circuit breaker. */
const plainNames: ReadonlyMap<string, string> = new Map([
  ['false-positive', 'opened too early'],
  ['innocent-refused', 'valid item rejected'],
  ['lost-item', 'lost or late item'],
]);

/** `Stale read, lost write`, for a line that only names a failure. */
export const anomaliesTitle = (names: readonly string[]): string =>
  names
    .map((name) => plainNames.get(name) ?? name)
    // Adya's names, such as `G-single`, keep their hyphens.
    .map((name) => (name.startsWith('G') ? name : name.replaceAll('-', ' ')))
    .join(', ')
    .replace(/^./, (first) => first.toUpperCase());
