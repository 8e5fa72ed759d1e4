/**
 * Checks that the stream's results equal a batch computation over all events: no event is missing or counted twice, and
 * there are no extra windows. An unacknowledged event may or may not be included.
 */
import type { Anomaly, Checker } from '../../../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';

const name = 'windows';

/** Each option defaults to the target's setting of the same name. Default: tumbling windows of 500 ms. */
export interface WindowsOptions {
  /** Length of a window, in ms. Default: the target's setting, or 500. */
  readonly windowMs?: number;
  /** Time between the starts of windows, in ms. Default: the target's setting, or `windowMs`. */
  readonly slideMs?: number;
  /** If positive, windows are sessions that end after this gap, in ms. Default: the target's setting, or 0. */
  readonly sessionGapMs?: number;
}

interface SentEvent {
  readonly at: number;
  readonly amount: number;
  readonly isCertain: boolean;
}

/**
 * A window's events. A session splits if one of its events was never stored, so its parts may start up to `lastStart`.
 */
interface Expected {
  readonly start: number;
  readonly lastStart: number;
  readonly events: readonly SentEvent[];
}

export const windows = (options: WindowsOptions = {}): Checker => ({
  name,
  check({ header, operations }) {
    const read = operations.findLast(({ action, completion }) => action === 'windows' && completion.type === 'ok');
    if (read?.completion.type !== 'ok') return unknown(name, 'the final read of the windows did not succeed');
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
      .filter(([start]) => !expected.some((window) => beginsIn(window, start)))
      .map(([start]): Expected => ({ start, lastStart: start, events: [] }));
    const anomalies = [...expected, ...unexpected].flatMap((window): Anomaly[] => {
      const sum = found.reduce((all, [start, part]) => all + (beginsIn(window, start) ? part : 0), 0);
      const [min, max] = [sumOf(window.events.filter(({ isCertain }) => isCertain)), sumOf(window.events)];
      if (window.events.length > 0 && sum >= min && sum <= max) return [];
      const expectation = window.events.length === 0 ? 'no such window' : `${min === max ? min : `${min} to ${max}`}`;
      const [anomaly, title] = sum < min ? ['lost-events', 'Lost events'] : ['counted-twice', 'Events counted twice'];
      const because = `${title}: the window starting at ${window.start} has the sum ${sum} (expected: ${expectation}).`;
      return [{ name: anomaly, because, operations: [read.index] }];
    });
    const text = `${expected.length} windows, ${anomalies.length} wrong`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

const beginsIn = ({ start, lastStart }: Expected, at: number): boolean => start <= at && at <= lastStart;

const sumOf = (events: readonly SentEvent[]): number => events.reduce((sum, { amount }) => sum + amount, 0);

function slidingOver(sent: readonly SentEvent[], length: number, slide: number): Expected[] {
  const expected: Expected[] = [];
  const first = Math.floor(((sent[0]?.at ?? 0) - length) / slide) * slide;
  for (let start = first; start <= (sent.at(-1)?.at ?? 0); start += slide) {
    const events = sent.filter(({ at }) => start <= at && at < start + length);
    if (events.length > 0) expected.push({ start, lastStart: start, events });
  }
  return expected;
}

function sessionsOf(sent: readonly SentEvent[], gap: number): Expected[] {
  const firsts = sent.flatMap(({ at }, index) =>
    at - (sent[index - 1]?.at ?? Number.NEGATIVE_INFINITY) < gap ? [] : [index],
  );
  return firsts.map((first, index) => {
    const events = sent.slice(first, firsts[index + 1]);
    const [start, last] = [(events[0] as SentEvent).at, (events.at(-1) as SentEvent).at];
    return { start, lastStart: events.every(({ isCertain }) => isCertain) ? start : last, events };
  });
}
