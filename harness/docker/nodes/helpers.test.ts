import { expect, test } from 'vitest';
import type { SystemContainer, Target } from '../../core/model/target.ts';
import { helpersOf } from './helpers.ts';

const one = (after: readonly string[]): SystemContainer => ({ image: 'x', ports: [], after });
const target = (helpers: Record<string, SystemContainer>): Target =>
  ({ name: 'shop', system: { container: () => one(['db']), helpers: () => helpers } }) as unknown as Target;

test('an order of starting that can be kept is taken', () => {
  expect(Object.keys(helpersOf(target({ db: one([]), proxy: one(['n1']) }), ['n1'], {}))).toEqual(['db', 'proxy']);
});

test.each([
  ['a circle', { db: one(['n1']) }, 'n1 waits for db waits for n1'],
  ['somebody who is not there', { other: one([]) }, '`n1` waits for `db`, which is not there'],
  ['a helper with a name of a node', { db: one([]), n1: one([]) }, '`n1` is a node and a helper'],
])('%s is refused', (_, helpers, reason) => {
  expect(() => helpersOf(target(helpers), ['n1'], {})).toThrow(reason);
});
