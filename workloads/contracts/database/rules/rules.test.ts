import { range } from 'es-toolkit';
import { expect, test } from 'vitest';
import { type Draft, fail, fault, historyOf, info, note, ok } from '#checkers/lib/history.fixture';
import { seconds } from '#harness/core/model/define';
import { createRandom } from '#harness/core/util/random';
import type { Database } from '../options.ts';
import { sameCopies } from './copies.ts';
import { downtime } from './downtime.ts';
import { lostWrites } from './losses.ts';

const members = ['n1', 'n2', 'n3'];
const layout = { members, quorum: 2, leaderName: 'primary', maxLoss: 0 } as unknown as Database;

/** The value 7 is written at 700 ms. */
const add = (value: number): Draft => ok('add', value, null, 100 * value, 100 * value + 5);
const read = (values: number[]): Draft => ok('read', null, values, 100_000, 100_005);
const copy = (node: string, values: number[] | null): Draft => ok('readCopy', null, values, 100_000, 100_005, { node });
const audit = note('n1', 'audit', { from: seconds(100) }, 100_010);

function anomaliesIn(operations: Draft[], promises: Partial<Database> = {}, more = {}): string[] {
  const history = historyOf({ operations, events: [audit], ...more });
  const database = { ...layout, ...promises };
  const verdicts = [lostWrites(database), sameCopies, downtime(database)].map((rule) => rule.check(history));
  return verdicts.flatMap(({ anomalies = [] }) => anomalies.map(({ name }) => name));
}

test('exactly the histories that lack an acknowledged write fail', () => {
  for (const seed of range(200)) {
    const random = createRandom(seed);
    const writes = range(1, 8).map((value) => ({
      value,
      isAcknowledged: random.chance(0.7),
      isKept: random.chance(0.9),
    }));
    const operations = [
      ...writes.map(({ value, isAcknowledged }) =>
        isAcknowledged ? add(value) : info('add', value, 100 * value, 100 * value + 5),
      ),
      read(writes.filter(({ isKept }) => isKept).map(({ value }) => value)),
    ];
    const isLossy = writes.some(({ isAcknowledged, isKept }) => isAcknowledged && !isKept);
    expect(anomaliesIn(operations), `seed ${seed}`).toEqual(isLossy ? ['lost-write'] : []);
    expect(anomaliesIn(operations, { maxLoss: 'any' })).toEqual([]);
  }
});

test.each([
  ['2 s', range(10, 31), []],
  ['2.1 s', range(10, 32), ['lost-write']],
  ['twice 1.5 s, far apart', [...range(10, 26), ...range(50, 66)], []],
  ['3 s, of which single writes survived', range(10, 41).filter((value) => value % 7 !== 0), ['lost-write']],
])('with a budget of 2 s, a loss of %s', (_, lost, expected) => {
  const all = range(1, 80);
  const operations = [...all.map(add), read(all.filter((value) => !lost.includes(value)))];
  expect(anomaliesIn(operations, { maxLoss: seconds(2) })).toEqual(expected);
});

test.each([
  ['power', []],
  ['pause', ['lost-write']],
])('with a budget of 2 s, a loss of 3 s with a fault of the kind %s in its middle', (nemesis, expected) => {
  const all = range(1, 80);
  const operations = [...all.map(add), read(all.filter((value) => value < 10 || value > 40))];
  const faults = [fault(nemesis, ['n1'], 2550, 2560), fault('power', ['n1'], 4050, 4060)];
  expect(anomaliesIn(operations, { maxLoss: seconds(2) }, { faults })).toEqual(expected);
});

test('a loss while two members claim to lead is a split brain too', () => {
  const claims = ['n1', 'n2'].flatMap((node) =>
    [0, 500].map((at) => ok('getRole', null, 'leader', at, at + 5, { node })),
  );
  expect(anomaliesIn([...claims, add(1), add(2), read([2])])).toEqual(['lost-write', 'split-brain']);
});

test.each([
  [[copy('n2', [1, 2]), copy('n3', null)], []],
  [[copy('n2', [1])], ['diverged-replicas']],
  [[copy('n2', [1, 2, 3])], ['diverged-replicas']],
])('each copy must have the data of the leader: %#', (copies, expected) => {
  expect(anomaliesIn([add(1), add(2), read([1, 2]), ...copies])).toEqual(expected);
});

test('a value that nobody wrote fails, even if any loss is accepted', () => {
  expect(anomaliesIn([add(1), read([1, 9])], { maxLoss: 'any' })).toEqual(['unexpected-value']);
});

test.each([
  ['one member', ['n1'], ['unavailable']],
  ['all members, which start 1 s before its end', members, []],
])('an outage of 10 s after the kill of %s, with a budget of 5 s', (_, nodes, expected) => {
  const served = [...range(1, 10), ...range(110, 120)];
  const failed = range(10, 110).map((value) => fail('add', value, 100 * value, 100 * value + 5));
  const events = [note('n1', 'database-fault', 'restart', 950), audit];
  const faults = [fault('kill', nodes, 960, 10_000)];
  const operations = [...served.map(add), ...failed, read(served)];
  expect(anomaliesIn(operations, { maxDowntime: seconds(5) }, { events, faults })).toEqual(expected);
});

test('an accepted loss is counted with the others of its run', () => {
  const later = ok('read', null, [1], 200_000, 200_005);
  const events = [audit, note('n1', 'audit', { from: seconds(200) }, 200_010)];
  const history = historyOf({ operations: [add(1), add(2), add(3), add(4), read([1, 2]), later], events });
  expect(lostWrites({ ...layout, maxLoss: 'any' }).check(history).summary).toMatch(
    /^3 writes were lost in 2 losses\. In the longest, 2 of 4 /,
  );
});
