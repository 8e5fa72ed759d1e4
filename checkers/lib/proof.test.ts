/** A violation must remain when the outcome of every operation that it does not cite is unknown. */

import { expect, test } from 'vitest';
import type { History, Json } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { createRandom, type Random } from '../../harness/core/util/random.ts';
import { weakConsistency, weakerLevels } from '../consistency/weak-consistency.ts';
import { checkers } from '../index.ts';
import { jepsenWorkloads } from '../models/jepsen-workloads.ts';
import { models } from '../models/models.ts';
import { type Draft, fail, historyOf, info, ok } from './history.fixture.ts';
import { knowingOnly } from './proof.ts';

/** Draws the operation with the number `n`. Its result is plausible, and often wrong. */
type Draw = (random: Random, n: number) => readonly [action: string, input: Json, output: Json];

const recent = (random: Random, n: number): number | null => (n < 3 ? null : n - random.int(1, 3));
const upTo = (random: Random, n: number): number[] =>
  [...Array(n).keys()].filter((one) => one % 2 === 0 && random.chance(0.8));
/** Even operations write their number, and odd ones read. */
const alternating =
  (write: string, read: string, result: (random: Random, n: number) => Json): Draw =>
  (random, n) =>
    n % 2 === 0 ? [write, n, null] : [read, null, result(random, n)];
const register = alternating('write', 'read', recent);
const set = alternating('add', 'read', upTo);
const cas: Draw = (random) => {
  const [a, b] = [random.int(0, 3), random.int(0, 3)];
  return random.pick<ReturnType<Draw>>([
    ['write', a, null],
    ['read', null, a],
    ['cas', [a, b], null],
  ]);
};
const counter: Draw = (random, n) => (n % 2 === 0 ? ['add', 1, null] : ['read', null, random.int(0, n)]);
const lock: Draw = (random) => [random.pick(['acquire', 'try-acquire', 'release']), null, random.chance(0.8)];
const transaction =
  (write: string, result: (random: Random, n: number) => Json): Draw =>
  (random, n) => {
    const change = [write, n % 2 === 0 ? 'x' : 'y', n];
    return ['txn', [['r', 'x', null], change], [['r', 'x', result(random, n)], change]];
  };

const drawsByModel: Readonly<Record<string, Draw>> = {
  register,
  'cas-register': cas,
  'cas-register-observed': cas,
  'append-list': alternating('append', 'read', upTo),
  set: (random, n) => (random.chance(0.1) ? ['remove', 0, null] : set(random, n)),
  'key-value': (random, n) => alternating(random.pick(['put', 'append']), 'get', recent)(random, n),
  counter,
  log: (random, n) => (n % 2 === 0 ? ['append', n, n / 2] : ['read', random.int(0, n), recent(random, n)]),
  queue: alternating('enqueue', 'dequeue', recent),
  stack: alternating('push', 'pop', recent),
  'priority-queue': alternating('insert', 'extract', recent),
  mutex: lock,
  'reentrant-lock': lock,
  semaphore: lock,
  'fenced-lock': (random, n) => (n % 2 === 0 ? ['acquire', 'a', n + random.int(1, 6)] : ['release', 'a', true]),
  'multi-register': transaction('w', recent),
};

const length = 14;
const seeds = 20;

/** The first operations are drawn again while they are wrong, so that a violation has a past. */
function drawHistory(checker: Checker, draw: Draw, random: Random): History {
  const operations: Draft[] = [];
  const rightUntil = random.int(2, length - 2);
  for (let tries = 0; operations.length < length; tries++) {
    const n = operations.length;
    const [action, input, output] = draw(random, n);
    const [from, to] = [10 * n, 10 * n + random.pick([5, 5, 15, 25])];
    const extra = { process: n % 3, phase: n === length - 1 ? 'final' : 'main' } as const;
    operations.push(
      random.chance(0.8)
        ? ok(action, input, output, from, to, extra)
        : random.pick([fail, info])(action, input, from, to, extra),
    );
    if (n < rightUntil && tries < 3 * length && checker.check(historyOf({ operations })).valid === 'invalid')
      operations.pop();
  }
  return historyOf({ operations, header: { nodes: ['n1'] } });
}

type Case = readonly [name: string, checker: Checker, draw: Draw];
const workload = (name: string, draw: Draw): Case => [name, jepsenWorkloads[name]?.checker() as Checker, draw];

test.each<Case>([
  ...Object.keys(models).map((model): Case => [model, checkers.linearizable({ model }), drawsByModel[model] as Draw]),
  ...weakerLevels.map((level): Case => [level, weakConsistency({ level, model: 'register' }), register]),
  ['staleness', checkers.staleness({ withinMs: 1 }), register],
  [
    'sessions',
    checkers.sessions(),
    alternating('write', 'read', (random, n) => random.pick([null, ...upTo(random, n)])),
  ],
  ['causal', checkers.causal(), register],
  [
    'rows',
    checkers.rows(),
    (random, n) => (n % 2 === 0 ? ['write', random.int(0, 3), null] : ['find', [0, 2], random.pick([[], [[1, '']]])]),
  ],
  ['data-loss', checkers['data-loss'](), set],
  ['convergence', checkers.convergence(), set],
  ['counter-sums', checkers['counter-sums'](), counter],
  [
    'effects',
    checkers.effects(),
    alternating('publish', 'effects', (random, n) => upTo(random, n).map((id) => ['k', id])),
  ],
  ['list-append', checkers.transactional(), transaction('append', upTo)],
  ['rw-register', checkers.transactional({ workload: 'rw-register' }), transaction('w', recent)],
  workload('set-full', set),
  workload('total-queue', alternating('enqueue', 'dequeue', recent)),
  workload('counter-bounds', counter),
  workload('causal-reverse', alternating('write', 'read', upTo)),
  workload('unique-ids', (random) => ['generate', null, random.int(0, 30)]),
])('%s: the cited operations prove each violation', (_, checker, draw) => {
  const lengths: number[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const history = drawHistory(checker, draw, createRandom(seed));
    for (const { name, operations: cited } of checker.check(history).anomalies) {
      const verdict = checker.check({ ...history, operations: knowingOnly(history.operations, cited) });
      expect(verdict.valid, `${name} on seed ${seed}, citing ${cited}`).toBe('invalid');
      lengths.push(cited.length);
    }
  }
  expect(lengths.length).toBeGreaterThan(seeds / 4);
  // Citing everything would be a proof too.
  expect(lengths.reduce((sum, one) => sum + one) / lengths.length).toBeLessThan(length / 2);
});

const staleAfter = (...between: Draft[]) => {
  const operations = [ok('write', 6, null, 0, 1), info('write', 10, 2, 3), ...between, ok('read', null, 6, 8, 9)];
  return checkers.linearizable({ model: 'register' }).check(historyOf({ operations })).anomalies[0];
};

test('a stale read cites the acknowledged write, and not one that timed out', () => {
  expect(staleAfter(ok('write', 20, null, 4, 5))).toMatchObject({
    because: 'Stale read: n1 returned 6, although it had already become 20.',
    operations: [3, 2, 0],
    counterexample: { state: '20', blocked: [{ why: expect.stringMatching(/state 20$/) }] },
  });
});

test('a stale read cites the read that observed a write that timed out', () => {
  expect(staleAfter(ok('read', null, 10, 4, 5, { node: 'n2' }))).toMatchObject({
    because: expect.stringContaining('An earlier read at n2 had already returned 10.'),
    operations: [3, 2, 0],
  });
});

test('the search for a proof gives up if unknown outcomes make it hard', () => {
  const operations = Array.from({ length: 4_000 }, (_, n) => {
    const steps = [
      ['r', 'x', Math.min(n, 3_998)],
      ['w', 'x', n + 1],
      ['w', n % 4, n],
    ];
    return ok('txn', steps, steps, 2 * n, 2 * n + 1);
  });
  const { anomalies } = checkers.linearizable({ model: 'multi-register' }).check(historyOf({ operations }));
  expect(anomalies).toMatchObject([{ operations: [3_999, 3_998] }]);
});

test('each of many keys gets a short proof', () => {
  const operations = Array.from({ length: 2_000 }, (_, n) => {
    const place = [2 * n, 2 * n + 1, { key: `k${Math.floor(n / 20)}` }] as const;
    return n % 20 === 19 ? ok('read', null, n - 2, ...place) : ok('write', n, null, ...place);
  });
  const { anomalies } = checkers.linearizable({ model: 'cas-register' }).check(historyOf({ operations }));
  expect(anomalies.map((anomaly) => anomaly.operations.length)).toEqual(Array(100).fill(3));
});
