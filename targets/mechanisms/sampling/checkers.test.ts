import { expect, test } from 'vitest';
import { ok } from '../../../checkers/lib/history.fixture.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { sampleSize } from './checkers/sample-size.ts';

function of(method: string, sampled: number, nodes = ['n1', 'n2', 'n3']): string {
  const parts = nodes.map((node) => ({ node, seen: 1000, sampled, errors: 0 }));
  return outcomeOf(sampleSize(), {
    header: { variant: { method } },
    operations: [ok('estimate', null, { parts }, 0, 1)],
  });
}

test('a reservoir must be full, and hash sampling must keep about its share', () => {
  expect([of('reservoir', 400), of('hash', 230)]).toEqual(['valid', 'valid']);
  expect([of('reservoir', 399), of('hash', 400)]).toEqual(['wrong-sample', 'wrong-sample']);
});

test('an estimate must include every node', () => {
  expect(of('reservoir', 400, ['n1', 'n2'])).toBe('wrong-sample');
});
