import { expect, test } from 'vitest';
import type { Json } from '#harness/core/model/types';
import { whyIncomparable } from '../learn/unseen.ts';
import type { Execution } from '../model.ts';
import { assessmentOf } from './assess.ts';
import { changing, clock, profileWith } from './execution.fixture.ts';
import { factsOf } from './facts.ts';
import { differencesOf } from './rules.ts';

const textOf = (before: readonly Json[], after: readonly Json[]) =>
  [...factsOf(changing({ t: [before, after] })).values()].map(
    ({ path, aspect, value }) => `${path} ${aspect} ${value}`,
  );
const differing = (tried: Execution, runs: readonly Execution[], profile = profileWith()) =>
  differencesOf(tried, runs, profile).map(({ subject, path, aspect }) => `${subject}${path} ${aspect}`);
const inserting = (row: Json): Execution => changing({ t: [[], [row]] });

test('names, times, random IDs and the versions of a row in between leave no trace', () => {
  const row = (n: number, at: Json) => ({ owner: 'BUY-100002', data: { n, at } });
  const [first, second, third] = [row(1, '2027-01-01 10:00:00+00'), row(3, '2027-01-01T10:00:01Z'), row(5, clock)];
  expect(textOf([first, second], [second, third])).toEqual(['.data.n sum 4', '.data.n added 5', '.data.n removed 1']);
  expect(textOf([], [{ a: 'buy-100002', b: 'buy-100001', c: `http://127.0.0.1:33083/${'f'.repeat(24)}` }])).toEqual([
    ' count 1',
    '.a added <name>',
    '.b added <earlier>',
    '.c added http://<address>/<id>',
  ]);
});

test.each([
  ['times_used', 1, 2, '1'],
  ['bytes', 1_500_000_000, 1_500_004_096, '4096'],
  ['wei', '9007199254740993000', '9007199254740993010', '10'],
  ['ratio', 0.1 + 0.2, 0.2, '-0.1'],
  ['paid_until', '2027-01-31 10:00:00', '2027-03-02 10:00:00', '30'],
])('`%s` is compared, whatever its name and size', (name, from, to, rise) => {
  expect(textOf([{ [name]: from }], [{ [name]: to }])).toContain(`.${name} sum ${rise}`);
});

test.each<[string, (a: number, b: number) => Json[]]>([
  [
    'rows',
    (a, b) => [
      { n: a, name: 'a' },
      { n: b, name: 'b' },
    ],
  ],
  [
    'rows with a key of two columns',
    (a, b) => [
      { x: 1, y: 1, n: a },
      { x: 1, y: 2, n: b },
      { x: 2, y: 1, n: -a },
      { x: 2, y: 2, n: -b },
    ],
  ],
  [
    'items of a list',
    (a, b) => [
      {
        all: [
          { id: 1, n: a },
          { id: 2, n: b },
        ],
      },
    ],
  ],
  ['plain numbers', (a, b) => [{ all: [a, b] }]],
  ['numbered keys', (a, b) => [{ 'account:1': a }, { 'account:2': b }]],
])('a transfer between %s differs from two, although the sum does not', (_, rows) => {
  const moving = (from: number, by: number) =>
    changing({ t: [rows(900 - from, from), rows(900 - from - by, from + by)] });
  const serial = [moving(1, 20), moving(21, 20)];
  expect(differing(moving(41, 20), serial)).toEqual([]);
  expect(differing(moving(41, 10), serial)).toContainEqual(expect.stringMatching(/ each$/));
});

test('a gap in a sequence is no difference, but a lost update of a counter that kept pace with it is', () => {
  const run = (from: number, to: number, ids: number[]) =>
    changing({ top: [[{ n: from }], [{ n: to }]], rows: [[], ids.map((no) => ({ no }))] });
  const serial = [run(0, 2, [1, 2]), run(2, 4, [3, 4])];
  expect(differing(run(4, 7, [5, 7]), serial, profileWith('rows.no'))).toEqual([]);
  expect(differing(run(4, 5, [5, 6]), serial, profileWith('rows.no'))).toEqual(['top.n sum']);
});

test('a date that is extended once instead of twice differs, but one that follows the clock does not', () => {
  const to = (time: string) =>
    changing({ t: [[{ id: 1, ends: '2030-05-05 03:00:00+00' }], [{ id: 1, ends: `2030-05-05 ${time}+00` }]] });
  const serial = [to('05:00:00'), to('05:00:00')];
  expect(differing(to('04:00:00'), serial)).toEqual(['t.ends shift']);
  expect(differing(to('05:00:01'), serial)).toEqual([]);
  expect(differing(to('05:01:00'), serial)).toEqual([]);
});

test('a step that only adds interest to a shared row cannot be compared, but one that adds a fee can', () => {
  const run = (from: number, to: number) => changing({ t: [[{ id: 1, n: from }], [{ id: 1, n: to }]] });
  expect(whyIncomparable('pay', [run(100, 110), run(110, 121)])).toContain('`t.n` by another amount');
  expect(whyIncomparable('pay', [run(100, 110), run(110, 120)])).toBeUndefined();
});

test('the keys of a map by ID are not compared, but a new field beside the map is', () => {
  const rowOf = (id: string) => ({ acl: { [id]: { write: true } } });
  const serial = ['kUbdMOK', 'ThTBbGU'].map(rowOf).map(inserting);
  expect(differing(inserting({ ...rowOf('FpJjklb'), locked: true }), serial)).toEqual(['t.locked added']);
});

test('a text that happens to have only digits is not a sum, but a number in place of null is', () => {
  expect(differing(inserting({ prefix: '4139' }), [{ prefix: '4a1f' }, { prefix: 'c072' }].map(inserting))).toEqual([]);
  expect(textOf([], [{ path: '00010009' }])).toEqual([' count 1', '.path added 00010009']);
  expect(differing(inserting({ fee: 5 }), [{ fee: null }, { fee: null }].map(inserting))).toContain('t.fee sum');
});

test.each([
  ['same', [5], 'providers', true],
  ['visible', [5, 5], 'providers', true],
  ['visible', [6], 'providers', true],
  ['hidden', [5, 5], 'stores', true],
  ['answers', [5], 'stores', false],
] as const)('the assessment is %s for %j in the %s', (kind, amounts, where, isAccepted) => {
  const charging = (all: readonly number[]) => changing({ t: [[], all.map((amount) => ({ amount }))] }, where);
  const [tried, runs] = [{ ...charging(amounts), accepted: [isAccepted] }, [charging([5]), charging([5])]];
  const baseline = { name: 'serial', schedule: { before: '', requests: [], moves: [] } };
  expect(assessmentOf(tried, [{ baseline, runs, differences: differencesOf(tried, runs, profileWith()) }]).kind).toBe(
    kind,
  );
});

test('after a rewind, a number that a counter has skipped is no difference, but other values and the counter are', () => {
  const drawing = (last: number, cents: number): Execution => ({
    ...changing({
      ids: [[{ last: 7 }], [{ last }]],
      bills: [[], [{ label: `B-${last - 1}` }, { label: `B-${last}`, cents }]],
    }),
    isRewound: true,
  });
  const found = differing(drawing(10, 31), [drawing(9, 30), drawing(9, 30)]);
  expect(found).toEqual(['ids.last sum', 'ids.last added', 'bills.cents sum', 'bills.cents added']);
});
