/** Conversions for the time zone of a process, which is its `TZ` or UTC, whatever the zone of the real machine is. */
import { memoize } from 'es-toolkit';
import type { NodeProcess } from '../process.ts';

/** The constructor itself, even if the global has been replaced. */
export const RealDate = globalThis.Date.prototype.constructor as DateConstructor;

const { DateTimeFormat } = Intl;
const { getTimezoneOffset } = RealDate.prototype;

const dayMs = 86_400_000;

export interface TimeZone {
  readonly name: string;
  /** The milliseconds to add to a UTC time to get the local time. */
  offsetAt(utcMs: number): number;
}

export const zoneOf = (owner: NodeProcess): TimeZone => zoneNamed(owner.process.env.TZ ?? 'UTC');

const utc: TimeZone = { name: 'UTC', offsetAt: () => 0 };

const zoneNamed = memoize((name): TimeZone => {
  if (name === 'UTC') return utc;
  let format: Intl.DateTimeFormat;
  try {
    format = new DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
  } catch {
    // Like the C library, treat an unknown zone as UTC.
    return utc;
  }
  return {
    name: format.resolvedOptions().timeZone,
    offsetAt(utcMs) {
      if (Number.isNaN(utcMs)) return 0;
      const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(utcMs)) ?? [];
      return (sign === '-' ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
    },
  };
});

export const hostOffsetAt = (utcMs: number): number => getTimezoneOffset.call(new RealDate(utcMs)) * -60_000;

/** The UTC time of a local time. One that is skipped or repeated gets the offset from before the transition. */
export function fromLocal(zone: TimeZone, localMs: number): number {
  const [before, after] = [zone.offsetAt(localMs - dayMs), zone.offsetAt(localMs + dayMs)];
  const isValid = (offset: number): boolean => zone.offsetAt(localMs - offset) === offset;
  return localMs - (isValid(before) || !isValid(after) ? before : after);
}

/** For example `GMT+0100 (Central European Standard Time)`. */
export function describeZone(zone: TimeZone, utcMs: number): string {
  if (zone === utc) return 'GMT+0000 (Coordinated Universal Time)';
  const minutes = Math.abs(zone.offsetAt(utcMs)) / 60_000;
  const digits = String(Math.floor(minutes / 60) * 100 + (minutes % 60)).padStart(4, '0');
  const parts = new DateTimeFormat('en-US', { timeZone: zone.name, timeZoneName: 'long' }).formatToParts(utcMs);
  return `GMT${zone.offsetAt(utcMs) < 0 ? '-' : '+'}${digits} (${parts.at(-1)?.value})`;
}
