/**
 * What a stream has made of its events is what a batch over all of them gives: no event is missing, none counts twice, and there are no
 * other windows. An event that nobody acknowledged may be in it or not.
 */
import type { Anomaly, Checker } from '../../../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';

const name = 'windows';

/** What is left out is as the target's settings of the same names say, else tumbling windows of 500 ms. */
export interface WindowsOptions {
  readonly windowMs?: number;
  readonly slideMs?: number;
  readonly sessionGapMs?: number;
}

interface Sent {
  readonly at: number;
  readonly amount: number;
  readonly isCertain: boolean;
}

/** A window's events. A session falls apart where one of them never came: its parts then begin anywhere up to `lastStart`. */
interface Expected {
  readonly start: number;
  readonly lastStart: number;
  readonly events: readonly Sent[];
}

export const windows = (options: WindowsOptions = {}): Checker => ({
  name,
  check({ header, operations }) {
    const read = operations.findLast(({ action, completion }) => action === 'windows' && completion.type === 'ok');
    if (read?.completion.type !== 'ok') return unknown(name, 'the windows were not read at the end');
    const found = read.completion.output as readonly (readonly [start: number, sum: number])[];
    const sent = operations
      .filter(({ action, completion }) => action === 'event' && completion.type !== 'fail')
      .map(({ input, completion }) => ({
        at: numberField(input, 'at', 0),
        amount: numberField(input, 'amount', 0),
        isCertain: completion.type === 'ok',
      }))
      .sort((a, b) => a.at - b.at);
    const { windowMs = 500, slideMs = windowMs, sessionGapMs = 0 }: WindowsOptions = { ...header.variant, ...options };
    const expected = sessionGapMs > 0 ? sessionsOf(sent, sessionGapMs) : slidingOver(sent, windowMs, slideMs);
    const unexpected = found
      .filter(([start]) => !expected.some((one) => beginsIn(one, start)))
      .map(([start]): Expected => ({ start, lastStart: start, events: [] }));
    const anomalies = [...expected, ...unexpected].flatMap((one): Anomaly[] => {
      const sum = found.reduce((all, [start, part]) => all + (beginsIn(one, start) ? part : 0), 0);
      const [least, most] = [sumOf(one.events.filter(({ isCertain }) => isCertain)), sumOf(one.events)];
      if (one.events.length > 0 && sum >= least && sum <= most) return [];
      const should =
        one.events.length === 0
          ? 'no window begins there'
          : `they add up to ${least === most ? least : `${least} to ${most}`}`;
      const because = `The window of events from at=${one.start} on has the sum ${sum}, and ${should}.`;
      return [{ name: sum < least ? 'lost-events' : 'counted-twice', because, operations: [read.index] }];
    });
    const text = `${expected.length} windows, ${anomalies.length} wrong`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

const beginsIn = ({ start, lastStart }: Expected, at: number): boolean => start <= at && at <= lastStart;

const sumOf = (events: readonly Sent[]): number => events.reduce((sum, { amount }) => sum + amount, 0);

function slidingOver(sent: readonly Sent[], length: number, slide: number): Expected[] {
  const expected: Expected[] = [];
  const first = Math.floor(((sent[0]?.at ?? 0) - length) / slide) * slide;
  for (let start = first; start <= (sent.at(-1)?.at ?? 0); start += slide) {
    const events = sent.filter(({ at }) => start <= at && at < start + length);
    if (events.length > 0) expected.push({ start, lastStart: start, events });
  }
  return expected;
}

function sessionsOf(sent: readonly Sent[], gap: number): Expected[] {
  const firsts = sent.flatMap(({ at }, place) =>
    at - (sent[place - 1]?.at ?? Number.NEGATIVE_INFINITY) < gap ? [] : [place],
  );
  return firsts.map((first, place) => {
    const events = sent.slice(first, firsts[place + 1]);
    const [start, last] = [(events[0] as Sent).at, (events.at(-1) as Sent).at];
    return { start, lastStart: events.every(({ isCertain }) => isCertain) ? start : last, events };
  });
}
