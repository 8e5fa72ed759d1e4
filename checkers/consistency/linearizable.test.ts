import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Operation, unknownNode } from '../../harness/core/model/types.ts';
import { sampled } from '../../test/testing/sample.ts';
import { type Draft, fail, fault, historyOf, info, names, ok, open } from '../lib/history.fixture.ts';
import { linearizable } from './linearizable.ts';

const check = (operations: readonly Draft[], model = 'cas-register', options = {}) =>
  linearizable({ model, ...options }).check(historyOf({ operations }));

describe('a register', () => {
  test('an empty history is valid', () => {
    expect(check([]).valid).toBe('valid');
  });

  test('the earliest anomaly comes first, although its key has more operations and fails again later', () => {
    const staleRead = (key: string, at: number, value: number) => [
      ok('write', value, null, at, at + 1, { key }),
      ok('write', value + 1, null, at + 2, at + 3, { key }),
      ok('read', null, value, at + 4, at + 5, { key }),
    ];
    const verdict = check([...staleRead('k1', 0, 1), ...staleRead('k2', 10, 1), ...staleRead('k1', 20, 3)]);
    expect(verdict.anomalies.map(({ operations }) => operations[0])).toEqual([2, 5]);
    expect(verdict.summary).toContain('returned 1 for k1');
  });

  test('a read of the value before the last acknowledged write is a stale read, with its counterexample', () => {
    const stale = [
      ok('write', 1, null, 0, 10, { key: 'k0' }),
      ok('write', 2, null, 20, 30, { key: 'k0', process: 1 }),
      ok('read', null, 1, 40, 50, { key: 'k0', process: 2, node: 'n3' }),
    ];
    const verdict = check(stale);
    expect(verdict.valid).toBe('invalid');
    expect(names(verdict)).toEqual(['stale-read']);
    const [anomaly] = verdict.anomalies;
    expect(anomaly?.operations).toEqual([2, 1, 0]);
    expect(anomaly?.because).toBe('Stale read: n3 returned 1 for k0, although it had already become 2.');
    const faults = [fault('partition', ['n3'], 30, 60, { what: '{n1 n2} | {n3}' })];
    const partitioned = linearizable({ model: 'cas-register' }).check(historyOf({ operations: stale, faults }));
    expect(partitioned.anomalies[0]?.because).toBe(anomaly?.because);
    expect(anomaly?.counterexample?.stations.map(({ operation, state }) => [operation, state])).toEqual([
      [0, '1'],
      [1, '2'],
    ]);
    expect(anomaly?.counterexample?.blocked[0]?.operation).toBe(2);
  });

  test('the same read is legal while the write is pending', () => {
    const verdict = check([
      ok('write', 1, null, 0, 10),
      ok('write', 2, null, 20, 45, { process: 1 }),
      ok('read', null, 1, 40, 50, { process: 2 }),
    ]);
    expect(verdict.valid).toBe('valid');
  });

  test('a read of the initial null after an acknowledged write is stale', () => {
    expect(names(check([ok('write', 1, null, 0, 10), ok('read', null, null, 20, 30)]))).toEqual(['stale-read']);
  });

  test('a read of a value that was never written is nonlinearizable, not stale', () => {
    expect(names(check([ok('write', 1, null, 0, 10), ok('read', null, 7, 20, 30)]))).toEqual(['nonlinearizable']);
  });

  test('two compare-and-sets from one value cannot both have swapped', () => {
    const both = [
      ok('write', 1, null, 0, 10),
      ok('cas', [1, 2], null, 20, 40),
      ok('cas', [1, 3], null, 20, 40, { process: 1 }),
    ];
    expect(names(check(both))).toEqual(['nonlinearizable']);
    expect(check([both[0] as Draft, both[1] as Draft, fail('cas', [1, 3], 20, 40, { process: 1 })]).valid).toBe(
      'valid',
    );
  });

  test('a failed cas is ignored, but is a violation in cas-register-observed', () => {
    const history = [ok('write', 1, null, 0, 10), fail('cas', [1, 2], 20, 30, {}, 'precondition')];
    expect(check(history).valid).toBe('valid');
    expect(check(history, 'cas-register-observed').valid).toBe('invalid');
  });

  test('a write of unknown outcome may take effect late, or never', () => {
    const unknownWrite = info('write', 2, 20, 30, { process: 1 });
    const before = ok('write', 1, null, 0, 10);
    expect(check([before, unknownWrite, ok('read', null, 1, 40, 50)]).valid).toBe('valid');
    expect(check([before, unknownWrite, ok('read', null, 1, 40, 50), ok('read', null, 2, 60, 70)]).valid).toBe('valid');
    // It cannot be undone after it was read.
    const undone = check([before, unknownWrite, ok('read', null, 2, 40, 50), ok('read', null, 1, 60, 70)]);
    expect(names(undone)).toEqual(['stale-read']);
  });

  test('a write that never returned has an unknown outcome too', () => {
    const operations = [ok('write', 1, null, 0, 10), open('write', 2, 20, { process: 1 }), ok('read', null, 2, 40, 50)];
    expect(check(operations).valid).toBe('valid');
  });

  test('a write that failed must not be seen', () => {
    expect(check([fail('write', 2, 0, 10), ok('read', null, 2, 20, 30)]).valid).toBe('invalid');
    expect(check([fail('write', 2, 0, 10), ok('read', null, null, 20, 30)]).valid).toBe('valid');
  });

  test('a read of unknown outcome proves nothing', () => {
    expect(check([ok('write', 1, null, 0, 10), info('read', null, 20, 30), fail('read', null, 20, 30)]).valid).toBe(
      'valid',
    );
  });

  test('keys are independent: only the invalid one is reported', () => {
    const verdict = check([
      ok('write', 1, null, 0, 10, { key: 'a' }),
      ok('read', null, null, 20, 30, { key: 'b' }),
      ok('read', null, null, 20, 30, { key: 'a', process: 1 }),
    ]);
    expect(verdict.anomalies.map(({ counterexample }) => counterexample?.key)).toEqual(['a']);
    expect(verdict.anomalies[0]?.operations[0]).toBe(2);
  });
});

describe('the verdict is unknown', () => {
  test('without a model, with an unknown model, or with an unsupported action', () => {
    const history = historyOf({ operations: [ok('write', 1, null, 0, 10)] });
    expect(linearizable().check(history).valid).toBe('unknown');
    expect(linearizable({ model: 'tree' }).check(history).summary).toContain('tree');
    expect(linearizable({ model: 'toString' }).check(history).valid).toBe('unknown');
    expect(check([ok('append', 1, null, 0, 10)]).summary).toContain('`append`');
  });

  test('unless the header names the model', () => {
    const operations = [ok('write', 1, null, 0, 10), ok('read', null, null, 20, 30)];
    expect(linearizable().check(historyOf({ operations, header: { model: 'register' } })).valid).toBe('invalid');
  });

  test('if the budget runs out', () => {
    const operations = Array.from({ length: 40 }, (_, i) => ok('write', i % 3, null, 0, 1000, { process: i }));
    const reads = Array.from({ length: 40 }, (_, i) => ok('read', null, i % 3, 0, 1000, { process: 40 + i }));
    const verdict = check([...operations, ...reads, ok('read', null, 9, 1001, 1002)], 'cas-register', {
      configurations: 1,
    });
    expect(verdict.valid).toBe('unknown');
  });
});

describe('lists and sets', () => {
  test('a list read without its last acknowledged element is stale; with it, legal', () => {
    const appends = [ok('append', 1, null, 0, 10), ok('append', 2, null, 20, 30)];
    expect(names(check([...appends, ok('read', null, [1], 40, 50)], 'append-list'))).toEqual(['stale-read']);
    expect(check([...appends, ok('read', null, [1, 2], 40, 50)], 'append-list').valid).toBe('valid');
  });

  test('two reads that disagree about the order of a list cannot both be right', () => {
    const both = [ok('append', 1, null, 0, 10), ok('append', 2, null, 0, 10, { process: 1 })];
    const reads = [ok('read', null, [1, 2], 20, 30), ok('read', null, [2, 1], 40, 50)];
    expect(names(check([...both, ...reads], 'append-list'))).toEqual(['nonlinearizable']);
  });

  test('a set reads in any order', () => {
    const adds = [ok('add', 1, null, 0, 10), ok('add', 2, null, 20, 30)];
    expect(check([...adds, ok('read', null, [2, 1], 40, 50)], 'set').valid).toBe('valid');
    expect(names(check([...adds, ok('read', null, [1], 40, 50)], 'set'))).toEqual(['stale-read']);
  });
});

describe('other objects', () => {
  test.each([
    ['queue', [ok('enqueue', 1, null, 0, 1), ok('enqueue', 2, null, 2, 3), ok('dequeue', null, 1, 4, 5)], true],
    ['queue', [ok('enqueue', 1, null, 0, 1), ok('enqueue', 2, null, 2, 3), ok('dequeue', null, 2, 4, 5)], false],
    ['counter', [ok('add', 2, null, 0, 1), info('add', 3, 2, 3), ok('read', null, 5, 4, 5)], true],
    ['counter', [ok('add', 2, null, 0, 1), info('add', 3, 2, 3), ok('read', null, 4, 4, 5)], false],
    [
      'mutex',
      [ok('acquire', null, null, 0, 1), ok('release', null, null, 2, 3), ok('acquire', null, null, 4, 5)],
      true,
    ],
    ['mutex', [ok('acquire', null, null, 0, 1), ok('acquire', null, null, 4, 5)], false],
    ['key-value', [ok('append', 'x', null, 0, 1), ok('append', 'y', null, 2, 3), ok('get', null, 'xy', 4, 5)], true],
    ['key-value', [ok('append', 'x', null, 0, 1), ok('append', 'y', null, 2, 3), ok('get', null, 'yx', 4, 5)], false],
    ['register', [ok('write', 1, null, 0, 1), ok('read', null, 1, 2, 3)], true],
    ['register', [ok('write', 1, null, 0, 1), ok('read', null, 2, 2, 3)], false],
  ] as const)('a %s', (model, operations, legal) => {
    expect(check(operations, model).valid).toBe(legal ? 'valid' : 'invalid');
  });
});

/** Brute force for small histories: tries every order with every subset of the indefinite operations. */
function hasOrder(operations: readonly Operation[], state: unknown, left: readonly Operation[] = operations): boolean {
  const mustReturn = left.filter(({ completion }) => completion.type === 'ok');
  if (mustReturn.length === 0) return true;
  const horizon = Math.min(...mustReturn.map(({ returnedAt }) => returnedAt as number));
  return left.some((next) => {
    if (next.calledAt > horizon) return false;
    const { action, input, completion } = next;
    const rest = left.filter((other) => other !== next);
    if (action === 'write') return hasOrder(operations, input, rest);
    if (action === 'read')
      return completion.type === 'ok' && completion.output === state && hasOrder(operations, state, rest);
    const [from, to] = input as [unknown, unknown];
    return from === state && hasOrder(operations, to, rest);
  });
}

test('agrees with brute force on small histories with few values, open operations and failures', async () => {
  const value = fc.integer({ min: 1, max: 3 });
  const operation = fc.record({
    kind: fc.constantFrom('read', 'write', 'cas'),
    value,
    from: fc.option(value),
    at: fc.integer({ min: 0, max: 30 }),
    lasts: fc.integer({ min: 1, max: 15 }),
    end: fc.constantFrom('ok', 'ok', 'ok', 'info', 'fail', 'open'),
  });
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 7 }), (drafts) => {
      // Times are distinct, because the checker treats equal times as concurrent.
      const operations = drafts.map(({ kind, value: written, from, at, lasts, end }, i): Draft => {
        const called = at + i / 100;
        const returned = at + lasts + i / 100 + 0.005;
        const input = kind === 'read' ? null : kind === 'write' ? written : [from, written];
        const extra = { process: i };
        if (end === 'ok') return ok(kind, input, kind === 'read' ? from : null, called, returned, extra);
        if (end === 'fail') return fail(kind, input, called, returned, extra);
        return end === 'info' ? info(kind, input, called, returned, extra) : open(kind, input, called, extra);
      });
      const history = historyOf({ operations });
      const happened = history.operations.filter(({ completion }) => completion.type !== 'fail');
      const expected = hasOrder(happened, null) ? 'valid' : 'invalid';
      expect(linearizable({ model: 'cas-register' }).check(history).valid).toBe(expected);
    }),
    { numRuns: sampled(3000) },
  );
});

test('a wrong read of a large set is described briefly, with an element that it lacks', () => {
  const elements = Array.from({ length: 500 }, (_, index) => index);
  const adds = elements.map((element) => ok('add', element, null, 2 * element, 2 * element + 1));
  const read = ok('read', null, elements.toSpliced(300, 1), 2000, 2001);
  const { summary } = check([...adds, read], 'set');
  expect(summary).toContain('The result lacks 300.');
  expect(summary.length).toBeLessThan(600);
});

test.each([
  ['set', 3_000],
  ['set', 50_000],
  ['append-list', 50_000],
])('the verdict on a %s of %i elements is small, and names the missing one', { tags: 'release' }, (model, length) => {
  const elements = Array.from({ length }, (_, index) => index);
  const writes = elements.map((n) => ok(model === 'set' ? 'add' : 'append', n, null, 2 * n, 2 * n + 1));
  const read = ok('read', null, elements.toSpliced(700, 1), 2 * length, 2 * length + 1, { node: unknownNode });
  const verdict = check([...writes, read], model);
  expect(verdict.summary).toContain('The result lacks 700.');
  expect(JSON.stringify(verdict).length).toBeLessThan(20_000);
});
