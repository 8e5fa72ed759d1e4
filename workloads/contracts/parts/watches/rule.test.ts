import { describe, expect, it } from 'vitest';
import { type Draft, fail, historyOf, info, ok } from '#checkers/lib/history.fixture';
import { createRandom, type Random } from '#harness/core/util/random';
import { sampled } from '#test/testing/sample';
import { watches } from './rule.ts';

type Event = { key: string; value: number | null; version: number };

const event = (key: string, value: number | null, version: number): Event => ({ key, value, version });
const write = (key: string, value: number | null, at: number) => ok('write', value, null, at, at + 1, { key });
const watch = (from: number | null, ...events: Event[]) => ok('watch', from, events, 0, 1000);
const check = (...operations: Draft[]) => watches.check(historyOf({ operations }));
const namesIn = (...operations: Draft[]) => check(...operations).anomalies.map(({ name }) => name);

const writes = [write('a', 1, 10), write('b', 2, 20), write('c', 3, 30)];
const [a, b, c] = [event('a', 1, 7), event('b', 2, 8), event('c', 3, 9)] as const;

describe('the rule for watches', () => {
  it.each<[string, Draft[], string[]]>([
    ['a complete stream', [watch(null, a, b, c)], []],
    ['a stream that ends early or begins late', [watch(null, a), watch(null, c)], []],
    ['a write that no watch has', [watch(null, a, c)], ['watch-gap']],
    ['a write that is lost between a watch and its resumption', [watch(null, a), watch(8, c)], ['watch-gap']],
    ['a first event that only another watch has', [watch(null, b), watch(8, c)], ['watch-gap']],
    ['an event that comes twice', [watch(null, a, b, b, c)], ['watch-repeat']],
    ['an event from before the start', [watch(8, a, b)], ['watch-repeat']],
    ['swapped events', [watch(null, b, a, c)], ['watch-order']],
    ['versions against the order of the writes', [watch(null, event('b', 2, 6), a)], ['watch-order']],
    ['a value that nobody wrote', [watch(null, event('a', 5, 7))], ['watch-invented']],
    ['a refused write', [fail('write', 4, 40, 41, { key: 'd' }), watch(null, event('d', 4, 10))], ['watch-invented']],
    ['a late write without an answer', [info('write', 4, 0, 1, { key: 'd' }), watch(null, c, event('d', 4, 10))], []],
    ['a dropped deletion', [write('a', null, 25), watch(null, a, b, event('c', 3, 10))], ['watch-gap']],
    ['a deletion of nothing', [write('z', null, 25), watch(null, a, b, c)], []],
    [
      'two deletions with one event',
      [write('a', null, 25), write('a', null, 27), watch(7, a, b, event('a', null, 9), event('c', 3, 10))],
      [],
    ],
  ])('%s', (_, more, expected) => {
    expect(namesIn(...writes, ...more)).toEqual(expected);
  });

  it('shows the stream with the missing event in its place', () => {
    expect(check(...writes, watch(null, a, b), watch(7, a, c)).anomalies[0]?.excerpt?.rows).toEqual([
      { text: 'a = 1 (version 7)' },
      { text: 'b = 2 (version 8)', remark: 'missing' },
      { text: 'c = 3 (version 9)' },
    ]);
  });

  it('agrees with a search of all versions that the writes could have', () => {
    const counts = { valid: 0, invalid: 0 };
    for (let seed = 1; seed <= sampled(30) * 100; seed++) {
      const operations = drawHistory(createRandom(seed));
      if (!operations.some((one) => eventsOf(one).length > 0)) continue;
      const expected = isPossible(operations) ? 'valid' : 'invalid';
      expect(check(...operations).valid, `seed ${seed}`).toBe(expected);
      counts[expected]++;
    }
    expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan((counts.valid + counts.invalid) / 5);
  });
});

const eventsOf = ({ action, completion }: Draft): Event[] => (action === 'watch' ? (completion.output as Event[]) : []);

/** Four writes with the versions 10 to 40, and watches on them with a few mistakes. */
function drawHistory(random: Random): Draft[] {
  const changes = [1, 2, 3, 4].map((value) => {
    const [key, from, to] = [
      random.pick(['a', 'b']),
      10 * value - random.int(0, 12) + 5,
      10 * value + random.int(0, 12) + 6,
    ];
    const drafts = [ok('write', value, null, from, to, { key }), info('write', value, from, to, { key })];
    return {
      draft: random.chance(0.05) ? fail('write', value, from, to, { key }) : drafts[Number(random.chance(0.2))],
      key,
      value,
    };
  });
  const log = (random.chance(0.2) ? random.shuffle(changes) : changes)
    .map(({ key, value }, index) => event(key, value, 10 * index + 10))
    .filter(() => random.chance(0.85));
  const streams = Array.from({ length: random.int(1, 3) }, () => {
    const from = random.pick([null, 10, 11, 20, 21, 31]);
    const start = from ?? random.int(0, 30);
    const events = log.filter(
      ({ version }) => version >= start - (random.chance(0.03) ? 10 : 0) && random.chance(0.95),
    );
    if (random.chance(0.05)) events.push(...events.splice(0, 1));
    if (random.chance(0.03)) events.push(...events.slice(-1));
    if (random.chance(0.05)) events.splice(0, 1, event('a', random.int(1, 5), random.pick([10, 20, 30])));
    return watch(from, ...events.slice(0, random.int(1, 4)));
  });
  return [...changes.map(({ draft }) => draft as Draft), ...streams];
}

/** Whether some log of changes fits the times of the writes, and has each watch as an unbroken part. */
function isPossible(operations: readonly Draft[]): boolean {
  const streams = operations.filter((one) => eventsOf(one).length > 0);
  const changes = operations.filter(({ action, completion }) => action === 'write' && completion.type !== 'fail');
  const received = [...new Map(streams.flatMap(eventsOf).map((one) => [JSON.stringify(one), one])).values()];
  const causeOf = ({ key, value }: Event) => changes.find((one) => one.key === key && one.input === value);
  const isAmbiguous = new Set(received.map(({ key, version }) => `${key} ${version}`)).size < received.length;
  if (isAmbiguous || !received.every(causeOf)) return false;

  const keepsTime = (first: Event, second: Event): boolean => {
    const [one, other] = [causeOf(first) as Draft, causeOf(second) as Draft];
    return (
      first.version <= second.version || one.completion.type !== 'ok' || (one.returnedAt as number) >= other.calledAt
    );
  };
  const isPartOf = (log: readonly Event[], stream: Draft): boolean => {
    const events = eventsOf(stream);
    const [first, last] = [(stream.input as number | null) ?? events[0]?.version ?? 0, events.at(-1)?.version ?? 0];
    const due = log.filter(({ version }) => version >= first && version <= last).map((one) => JSON.stringify(one));
    const isSorted = events.every(({ version }, index) => version >= (events[index - 1]?.version ?? 0));
    return isSorted && `${due.sort()}` === `${events.map((one) => JSON.stringify(one)).sort()}`;
  };
  const extend = (log: readonly Event[], [next, ...rest]: readonly Draft[]): boolean => {
    if (!log.every((one) => log.every((other) => keepsTime(one, other)))) return false;
    if (!streams.every((stream) => isPartOf(log, stream))) return false;
    if (next === undefined) return true;
    const versions = [5, 10, 15, 20, 25, 30, 35, 40, 45];
    return versions.some((version) => extend([...log, event(next.key as string, next.input as number, version)], rest));
  };
  const isUnseen = (change: Draft): boolean => !received.some((one) => causeOf(one) === change);
  return extend(
    received,
    changes.filter((change) => change.completion.type === 'ok' && isUnseen(change)),
  );
}
