/** From the histories of a service to the lines that a run proposes. */

import { expect, test } from 'vitest';
import { batch } from '../../api/index.ts';
import { fail, historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import { unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { unpromisedOf } from '../../reports/unpromised.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { givenOf } from '../../workloads/contracts/parts/guarded/model.fixture.ts';
import { limit } from '../../workloads/contracts/parts/limits.ts';
import { triesCandidates, withValidProposal } from '../../workloads/contracts/parts/unpromised.ts';
import { definition } from '../../workloads/contracts/rate-limit/contract.ts';
import type { Promises } from '../../workloads/contracts/rate-limit/options.ts';
import { guardedShop } from './guarded-shop.ts';
import { route, serviceOf } from './stateless.fixture.ts';

const usual: Promises = { algorithm: 'fixed-window', limit: 1, per: 1e9, scope: 'user' };

function printed(...verdicts: Verdict[]): string {
  const tests = verdicts.map((verdict) => ({ test: { name: 'burst' }, shown: { verdicts: [verdict] } }));
  const pattern = { contract: { mechanism: 'rate-limit' } };
  const finding = { target: 'api', world: 'sim', pattern, tests } as unknown as Finding;
  return unpromisedOf([finding])
    .flatMap(({ title, lines }) => [title, ...lines])
    .join('\n');
}

function admitting(count: number, changes: Partial<Promises> = {}): Verdict {
  const admitted = Array.from({ length: count }, (_, at) => ok('request', null, null, at, at));
  const operations = [
    ...admitted,
    fail('request', null, 10, 10, {}, 'limited'),
    ok('request', null, null, 3000, 3000, { key: 'other' }),
  ];
  return triesCandidates(definition, givenOf({ ...usual, ...changes })).check(historyOf({ operations }));
}

function measuring(promise: string, ms: number, isReached = true): Verdict {
  const measure = () => [{ from: 0, to: 0, value: ms * 1e6, seen: `it took ${ms} ms` }];
  const rule = limit({
    promise,
    atMost: undefined,
    unit: 'time',
    anomaly: 'late',
    measure,
    isReached: () => isReached,
  });
  return withValidProposal(rule, definition, givenOf(usual)).check(historyOf({}));
}

test('proposes a promise that every scenario kept', () => {
  expect(printed(admitting(1), admitting(1))).toMatch(/kept these promises.*\nstartsAtFirstRequest: true,/);
});

test('does not propose a promise about the end of a window that outlasted the run', () => {
  expect(printed(admitting(1, { per: 900e9 }))).toBe('');
  expect(printed(admitting(2, { per: 900e9 }))).toContain('would fail');
});

test('shows the breach if one scenario broke it, and still passes', () => {
  expect(printed(admitting(1), admitting(2))).toMatch(
    /^api .* would fail.*\n\/\/ Over-admission: 2 .*\nstartsAtFirstRequest: true,$/,
  );
  expect(admitting(2).valid).toBe('valid');
});

test('says nothing about a promise that the user has turned off, or a run that fails anyway', () => {
  expect(printed(admitting(2, { startsAtFirstRequest: false }))).toBe('');
  expect(printed(admitting(3))).toBe('');
});

test('does not propose a measurement that only reflects the load', () => {
  expect(printed(measuring('tick', 100, false))).toBe('');
});

test('proposes a time above the worst measurement, if the contract takes it', () => {
  expect(printed(measuring('tick', 100), measuring('tick', 610))).toContain("tick: '1000ms', // it took 610 ms");
  expect(printed(measuring('tolerance', 100), measuring('unknown', 100))).toBe('');
});

test('says that a proposed time is from the simulator', () => {
  expect(printed(measuring('tick', 100))).toContain('Times are simulated');
  expect(printed(admitting(1))).not.toContain('Times are simulated');
});

test('calls nothing kept if a scenario gave up, or measured more', () => {
  expect(printed(measuring('tick', 100), unknown('situation', 'the lock was never freed'))).toBe('');
  expect(printed(measuring('tick', 100), measuring('tick', 610, false))).toBe('');
});

test('shows the breach of a usual value first, although a weaker value was kept', () => {
  const breach = { rank: 0, isKept: false, seen: 'it broke' };
  const unpromised = [
    { ...breach, promise: 'startsFull', value: true },
    { ...breach, promise: 'tick', value: '10ms', isUsual: true },
  ];
  const text = printed(measuring('tick', 100), { ...valid('unpromised', ''), unpromised });
  expect(text).toMatch(/^.*most libraries.*\n\/\/ it broke \(in burst\)\ntick: '10ms',\n.*\nstartsFull: .*$/);
});

test('does not call two promises kept that fail together', () => {
  const rule = (name: string, value: number) =>
    limit({
      promise: name,
      atMost: 1,
      unit: 'calls',
      anomaly: 'late',
      measure: () => [{ from: 0, to: 0, value, seen: name }],
    });
  const flags = ['ignoresRejected', 'startsAtFirstRequest'] as const;
  const exclusive: typeof definition = {
    ...definition,
    patterns: [],
    validate() {},
    candidates: () => flags.map((promise) => ({ promise, value: true })),
    model: ({ promises }) => flags.map((name) => rule(name, flags.filter((flag) => promises[flag]).length)),
  };
  expect(printed(triesCandidates(exclusive, givenOf(usual)).check(historyOf({})))).toMatch(
    /kept.*\nignoresRejected: .*$/,
  );
});

test('puts no plural after a count of 1', () => {
  const unpromised = [
    { promise: 'reopensAtOnce', value: true, rank: 0, isKept: true, seen: '1 failed trials, 0 wrong' },
  ];
  expect(printed({ ...admitting(1), unpromised })).toContain('// failed trials: 1 seen, 0 wrong');
});

test('names the promises that only a skipped scenario would test', () => {
  const batcher = batch({
    dependency: 'v1',
    maxWait: '1s',
    acknowledges: 'buffered',
    client: { submit: route('submit') },
  });
  const findings = [
    guardedShop({ order: ['retry', 'breaker', 'bulkhead'], counting: 'in-time' }),
    serviceOf(batcher, 'none'),
  ]
    .flatMap(({ patterns }) => patterns)
    .map((pattern) => ({ target: 'api', pattern, tests: [] }) as unknown as Finding);
  expect(unpromisedOf(findings).flatMap(({ lines }) => lines)).toEqual([
    '// maxRetryAfter: runs long-retry-after',
    '// delays: runs growing-pauses',
    '// jitter: runs equal-failures',
    '// closesAfter: runs fails-after-closing',
    '// ignoresLateSuccess: runs late-success',
    '// requestTimeout: runs request-times-out',
    '// redeliversWithin: runs fails-with-backlog',
  ]);
});
