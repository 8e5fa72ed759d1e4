import { expect, test } from 'vitest';
import { type Draft, fault, historyOf, info, note, ok } from '../../checkers/lib/history.fixture.ts';
import { stubNotes } from '../../harness/core/model/stack/stub.ts';
import type { Call, History, NodeEvent } from '../../harness/core/model/types.ts';
import { waterfallOf } from './rows.ts';

const keyOf = (number: number): string => `key${String(number).padStart(4, '0')}`;
const call = (number: number, from: number, to: number): Draft =>
  ok('call', null, null, from, to, { key: keyOf(number) });

function request(at: number, outcome: number, text = '', lasts = 1): NodeEvent[] {
  const id = `${at} ${text}`;
  return [
    note('n1', stubNotes.start, { id, from: 'api', host: 'pay', method: 'POST', path: '/', text }, at),
    note('n1', stubNotes.end, { id, outcome }, at + lasts),
  ];
}

/** The violation shows at the start of the last cited operation. */
function linesOf(history: History, maxRows = 16, operations = history.operations.map(({ index }) => index)): string[] {
  const at = history.operations[operations.at(-1) ?? 0]?.calledAt ?? 0;
  const { rows, leftOut } = waterfallOf(history, { name: 'wrong', because: '', operations, at }, maxRows);
  const lines = rows.map(({ isWrong, depth, text, result }) =>
    `${isWrong ? '✕' : ' '.repeat(depth)}${text} ${result}`.trimEnd(),
  );
  return leftOut === 0 ? lines : [...lines, `${leftOut} more`];
}

test('retries at two layers are shown under each other', () => {
  const starts = [10, 20, 30];
  const events = starts.flatMap((start) => [1, 3, 5].flatMap((offset) => request(start + offset, 503, keyOf(1))));
  const calls = starts.map(
    (id): Call => ({
      id,
      from: 'n1',
      to: 'api',
      connection: 0,
      protocol: 'http',
      label: 'POST /',
      request: keyOf(1),
      reply: '502',
      sentAt: id * 1e6,
      answeredAt: (id + 8) * 1e6,
    }),
  );
  const history = { ...historyOf({ operations: [call(1, 0, 50)], events }), calls };
  expect(linesOf(history)).toHaveLength(1 + 3 + 9);
  expect(linesOf(history, 6)).toEqual([
    '✕#0 call key0001 at n1 ok',
    ' 3 × n1 → api POST / 502',
    '  9 × api → pay POST / HTTP 503',
  ]);
});

const statuses = [503, 503, 503, 200, 200, 503];
const breaker = {
  operations: [...statuses.keys(), statuses.length].map((number) => call(number, 10 * number, 10 * number + 9)),
  events: statuses.flatMap((status, number) => request(10 * number + 1, status)),
};

test('failures with successes between them are never summed up as failures in a row', () => {
  expect(linesOf(historyOf(breaker), 5)).toEqual([
    '2 × call at n1 ok',
    ' 2 × api → pay POST / HTTP 200',
    '#5 call key0005 at n1 ok',
    ' api → pay POST / HTTP 503',
    '✕#6 call key0006 at n1 ok; no request to pay',
    '2 more',
  ]);
});

test('no request is said to be missing if some were not recorded', () => {
  const events = [...breaker.events, note('n1', stubNotes.full, 6, 55)];
  expect(linesOf(historyOf({ ...breaker, events })).at(-1)).toBe('✕#6 call key0006 at n1 ok');
});

test('a request that any of several calls may have made is put under none', () => {
  const operations = [1, 2, 3, 4, 5, 6, 7].map((number) => call(number, 0, 50));
  const events = [1, 2, 3].flatMap((at) => request(at, 200, '', 40));
  expect(linesOf(historyOf({ operations, events }), 6)).toEqual([
    '✕7 × call at n1 (7 at once) ok',
    '3 × api → pay POST / (3 at once) HTTP 200',
  ]);
});

test('a stale read comes with the source of its value, and with the read that saw a write that timed out', () => {
  const on = { key: 'k' };
  const operations = [
    ok('write', 1, null, 0, 1, on),
    info('write', 2, 2, 3, on),
    ok('read', null, 2, 4, 5, on),
    ok('write', 3, null, 6, 7, { key: 'other' }),
    ok('read', null, 1, 8, 9, on),
  ];
  const lines = linesOf(
    historyOf({ operations, faults: [fault('kill', ['n2'], 7, 8), fault('pause', ['n2'], 20, 21)] }),
    16,
    [1, 4],
  );
  expect(lines.map((line) => line.split(' ')[0])).toEqual(['#0', '#1', '#2', 'kill', '✕#4']);
});

test('misses come with the hits before them, and with the scan in between', () => {
  const popular = [1, 2, 3, 4];
  const keys = [...popular, 5, 6, 7, 8, 9, ...popular].map(keyOf);
  const operations = keys.map((key, turn) => ok('read', null, key, 10 * turn, 10 * turn + 9, { key }));
  const events = keys.flatMap((key, turn) => (turn < popular.length ? [] : request(10 * turn + 1, 200, key)));
  const anomaly = { name: 'low-hit-rate', because: '', operations: [9, 10, 11, 12] };
  const { rows } = waterfallOf(historyOf({ operations, events }), anomaly, 6);
  expect(rows.filter(({ depth }) => depth === 0).map(({ result, isWrong }) => [result, isWrong])).toEqual([
    ['→ 4 different values; no request to pay', false],
    ['→ 5 different values', false],
    ['→ 4 different values', true],
  ]);
});

test.each([
  [[], '20 values, without event0001'],
  [['event0001', 'event0001'], '22 values, with event0001 (2 times)'],
])('a published event comes with the list of effects that has %j', (own, gist) => {
  const effects = [...own, ...Array.from({ length: 20 }, (_, number) => `other${number}`)];
  const operations = [ok('publish', 'event0001', null, 0, 1), ok('effects', null, effects, 2, 3)];
  expect(linesOf(historyOf({ operations }), 16, [0]).at(-1)).toBe(`✕#1 effects at n1 → ${gist}`);
});

test('the request at which an anomaly is dated is marked', () => {
  const history = historyOf({
    operations: [call(1, 0, 50)],
    events: [10, 20, 30].flatMap((at) => request(at, 503, keyOf(1))),
  });
  const { rows } = waterfallOf(history, { name: 'early-retry', because: '', operations: [0], at: 20e6 }, 16);
  expect(rows.map(({ isWrong }) => isWrong)).toEqual([true, false, true, false]);
});

test('a write of null is shown as the delete that the service got', () => {
  const key = { key: 'k' };
  const operations = [
    ok('write', 1, null, 0, 1, key),
    ok('write', null, null, 2, 3, key),
    ok('read', null, 1, 4, 5, key),
  ];
  expect(linesOf(historyOf({ operations }))).toEqual([
    '#0 write k 1 at n1 ok',
    '#1 delete k at n1 ok',
    '✕#2 read k at n1 → 1',
  ]);
});
