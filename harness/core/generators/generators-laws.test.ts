/** Property tests for arbitrarily nested combinators. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Invocation } from '../model/types.ts';
import { createRandom } from '../util/random.ts';
import type { Generator } from './generator.ts';
import { drive, op, second } from './generators.fixture.ts';
import * as g from './generators.ts';
import * as apart from './generators-by-thread.ts';

/** Any tree of combinators, bounded so that it ends. */
const trees: fc.Arbitrary<Generator> = fc.letrec<{ tree: Generator; leaf: Generator }>((tie) => ({
  leaf: fc.oneof(
    fc.constantFrom('a', 'b', 'c').map((action) => g.once(op(action))),
    fc.integer({ min: 0, max: 9 }).map((n) =>
      g.limit(
        n,
        g.repeat(({ random }) => op(`r${random.int(0, 99)}`)),
      ),
    ),
  ),
  tree: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    tie('leaf'),
    fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => g.mix([1, a], [2, b])),
    fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => apart.any(a, b)),
    fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => g.concat(a, b)),
    fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => g.phases(a, b)),
    fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => apart.reserve([[1, a]], b)),
    tie('tree').map((a) => g.stagger(50, a)),
    tie('tree').map((a) => g.openLoop(50, a)),
    tie('tree').map((a) => g.delay(second / 100, a)),
    tie('tree').map((a) => g.timeLimit(second, a)),
    tie('tree').map((a) => apart.eachThread(() => g.limit(3, a))),
    tie('tree').map((a) => apart.eachNode(() => g.limit(3, a))),
    tie('tree').map((a) => apart.independent({ keys: ['k1', 'k2', 'k3'], threadsPerKey: 2 }, () => g.limit(4, a))),
    tie('tree').map((a) => g.transform((i) => ({ ...i, key: 'x' }), a)),
  ),
})).tree;

const latencies = {
  threads: 5,
  latency: ({ action }: Invocation, thread: number) => (action.length + thread) * 1e7,
  most: 300,
};

test('purity: driving a generator does not change it, and the same draws give the same operations', async () => {
  await fc.assert(
    fc.property(trees, fc.integer(), (tree, seed) => {
      const context = () => ({ now: 0, random: createRandom(seed), free: [0, 1, 2], threads: 3, nodes: ['n1', 'n2'] });
      const { next: _, ...before } = { next: undefined, ...tree.next(context()) };
      const first = drive(tree, { ...latencies, seed });
      const second = drive(tree, { ...latencies, seed });
      expect(second).toEqual(first);
      const { next: __, ...after } = { next: undefined, ...tree.next(context()) };
      expect(after).toEqual(before);
    }),
    { numRuns: 300 },
  );
});

test('every bounded generator ends: it is done once all its operations have completed', async () => {
  await fc.assert(
    fc.property(trees, fc.integer(), (tree, seed) => {
      const { operations, doneAt } = drive(tree, { ...latencies, most: 20_000, seed });
      expect(operations.length).toBeLessThan(20_000);
      expect(doneAt).toBeDefined();
    }),
    { numRuns: 300 },
  );
});
