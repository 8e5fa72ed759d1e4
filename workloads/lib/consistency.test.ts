import { expect, test } from 'vitest';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { register } from '../register.ts';

/** A replica that is 200 ms behind, and catches up. */
const lagging = historyOf({
  operations: [
    ok('write', 1, null, 0, 10, { key: 'k', node: 'n1' }),
    ok('write', 2, null, 100, 110, { key: 'k', node: 'n1' }),
    ok('read', null, 1, 300, 310, { key: 'k', node: 'n2', process: 1 }),
    ok('read', null, 2, 400, 410, { key: 'k', node: 'n1', phase: 'final' }),
    ok('read', null, 2, 400, 410, { key: 'k', node: 'n2', phase: 'final', process: 1 }),
  ],
  header: { nodes: ['n1', 'n2'] },
});

const verdicts = (options: JsonObject) => register.checkers(options).map((checker) => checker.check(lagging).valid);

test.each<[JsonObject, readonly string[]]>([
  [{}, ['invalid']],
  [{ consistency: 'linearizable' }, ['invalid']],
  [{ consistency: 'regular' }, ['invalid']],
  [{ consistency: 'sequential' }, ['valid']],
  [{ consistency: 'session,eventual' }, ['valid', 'valid']],
  [{ staleWithinMs: 250 }, ['valid']],
  [{ staleWithinMs: 150 }, ['invalid']],
  [{ staleWithinMs: 250, consistency: 'safe' }, ['valid', 'invalid']],
])('with %j a lagging replica is %j', (options, expected) => {
  expect(verdicts(options)).toEqual(expected);
});

test('an unknown level is rejected by name', () => {
  expect(() => register.checkers({ consistency: 'strong' })).toThrow('`consistency` is "strong"');
});
