import { expect, it } from 'vitest';
import { historyOf, info, ok } from '../../../../checkers/lib/history.fixture.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { Promises } from '../options.ts';
import { takes } from './takes.ts';

/** `a` and `b` are published. The takes are 10 ms apart, and `?` has an unknown outcome. */
function anomaliesOf(results: readonly (string | null)[], more: Partial<Promises>): string[] {
  const operations = [
    ok('publish', 'a', null, 1, 2),
    ok('publish', 'b', null, 3, 4),
    ...results.map((result, position) => {
      const at = 10 * (position + 1);
      return result === '?' ? info('take', null, at, at + 1) : ok('take', null, result, at, at + 1);
    }),
  ];
  const rule = takes({ delivery: 'at-least-once', deliversWithin: milliseconds(5), survives: 'kill', ...more });
  return rule.check(historyOf({ operations })).anomalies.map(({ name }) => name);
}

it.each<[string, (string | null)[], Partial<Promises>, string[]]>([
  ['each event once', ['a', 'b', null, null], { ordered: true, delivery: 'exactly-once' }, []],
  ['an event that never comes', ['b', null, null], {}, ['lost-event']],
  ['an event that may still come', ['b', null], {}, []],
  ['an event that an interrupted take has removed', ['?', 'b', null, null], {}, []],
  ['two events missing after one interrupted take', ['?', null, null], {}, ['lost-event']],
  ['a repeat that is allowed', ['a', 'a', 'b'], {}, []],
  ['a repeat that is not', ['a', 'a', 'b'], { delivery: 'exactly-once' }, ['duplicate-effect']],
  ['an event that nobody published', ['c'], {}, ['phantom-event']],
  ['another order that is allowed', ['b', 'a'], {}, []],
  ['another order that is not', ['b', 'a'], { ordered: true }, ['reordered-events']],
])('%s', (_, results, promises, expected) => {
  expect(anomaliesOf(results, promises)).toEqual(expected);
});
