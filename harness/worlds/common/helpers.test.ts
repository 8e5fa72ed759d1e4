import { expect, test } from 'vitest';
import type { SystemContainer, Target } from '../../core/model/target.ts';
import { helpersOf } from './helpers.ts';

const container = (after: readonly string[]): SystemContainer => ({ image: 'x', ports: [], after });
const target = (helpers: Record<string, SystemContainer>): Target =>
  ({ name: 'shop', system: { container: () => container(['db']), helpers: () => helpers } }) as unknown as Target;

test('a valid start order is accepted', () => {
  expect(Object.keys(helpersOf(target({ db: container([]), proxy: container(['n1']) }), ['n1'], {}))).toEqual([
    'db',
    'proxy',
  ]);
});

test.each([
  ['a cycle', { db: container(['n1']) }, 'n1 waits for db waits for n1'],
  ['an unknown dependency', { other: container([]) }, '`n1` waits for `db`, which does not exist'],
  ['a helper with the name of a node', { db: container([]), n1: container([]) }, '`n1` is a node and a helper'],
])('%s is refused', (_, helpers, reason) => {
  expect(() => helpersOf(target(helpers), ['n1'], {})).toThrow(reason);
});
