/** `Date` on the clock and in the time zone of the current process. */
import { currentProcess, type Patch } from '../process.ts';
import { replaceInProcess, replaceProperty, undoAll } from '../replace.ts';
import { describeZone, fromLocal, hostOffsetAt, RealDate, type TimeZone, zoneOf } from './time-zone.ts';

const { construct } = Reflect;
const { parse, prototype, UTC } = RealDate;
const { getTime, setTime, toUTCString } = prototype;

type Method = (this: Date, ...parameters: unknown[]) => number;

export const datePatch: Patch = () => {
  const outer = globalThis.Date;
  const date: DateConstructor = new Proxy(RealDate, {
    construct(_, parameters, newTarget) {
      const owner = currentProcess();
      const target = newTarget === date ? RealDate : newTarget;
      if (owner === undefined) return construct(outer, parameters, target);
      const [first] = parameters;
      if (parameters.length === 0) return construct(RealDate, [owner.clock.nowMs()], target);
      if (parameters.length > 1)
        return construct(RealDate, [fromLocal(zoneOf(owner), UTC(...(parameters as [number])))], target);
      return construct(RealDate, [typeof first === 'string' ? parseIn(zoneOf(owner), first) : first], target);
    },
    apply: () => (currentProcess() === undefined ? outer() : new date().toString()),
  });
  return undoAll([
    replaceProperty(globalThis, 'Date', { value: date, writable: true }),
    replaceProperty(prototype, 'constructor', { value: date, writable: true }),
    replaceInProcess(RealDate, 'now', (owner) => owner.clock.nowMs()),
    replaceInProcess(RealDate, 'parse', (owner, [text]) => parseIn(zoneOf(owner), String(text))),
    ...['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds'].flatMap(localAccessors),
    replaceInProcess(
      prototype,
      'getTimezoneOffset',
      (owner, _, self) => 0 - zoneOf(owner).offsetAt(timeOf(self)) / 60_000,
    ),
    localText('toString', (day, time) => `${day} ${time}`),
    localText('toDateString', (day) => day),
    localText('toTimeString', (_, time) => time),
  ]);
};

const timeOf = (date: unknown): number => getTime.call(date as Date);

/** A date whose UTC fields are the local fields of `date`. */
const shifted = (zone: TimeZone, date: unknown): Date => new RealDate(timeOf(date) + zone.offsetAt(timeOf(date)));

/** Implements a pair such as `getHours` and `setHours` with `getUTCHours` and `setUTCHours`. */
function localAccessors(field: string): (() => void)[] {
  const methods = prototype as unknown as Record<string, Method>;
  const [get, set] = [methods[`getUTC${field}`] as Method, methods[`setUTC${field}`]];
  const getter = replaceInProcess(methods, `get${field}`, (owner, _, self) => get.call(shifted(zoneOf(owner), self)));
  if (set === undefined) return [getter];
  const setter = replaceInProcess(methods, `set${field}`, (owner, parameters, self) => {
    const zone = zoneOf(owner);
    return setTime.call(self as Date, fromLocal(zone, set.apply(shifted(zone, self), parameters)));
  });
  return [getter, setter];
}

function localText(name: keyof Date, join: (day: string, time: string) => string): () => void {
  return replaceInProcess(prototype, name, (owner, _, self) => {
    if (Number.isNaN(timeOf(self))) return 'Invalid Date';
    const zone = zoneOf(owner);
    const [weekday, day, month, year, time] = toUTCString.call(shifted(zone, self)).split(/,? /);
    return join(`${weekday} ${month} ${day} ${year}`, `${time} ${describeZone(zone, timeOf(self))}`);
  });
}

/** ISO dates without a time are in UTC. Other texts are local unless they name a zone. */
const hasZone = /^(?:[+-]\d\d)?\d{4}(?:-\d\d){0,2}$|\d\s*Z$|\b(?:UTC?|GMT|[ECMP][SD]T)|:\d\d(?:\.\d+)?\s*[+-]\d/i;

function parseIn(zone: TimeZone, text: string): number {
  const onHost = parse(text);
  if (Number.isNaN(onHost) || hasZone.test(text)) return onHost;
  const local = parse(/\dT\d/i.test(text) ? `${text}Z` : `${text} GMT`);
  return fromLocal(zone, Number.isNaN(local) ? onHost + hostOffsetAt(onHost) : local);
}
