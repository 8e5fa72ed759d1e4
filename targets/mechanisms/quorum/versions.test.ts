/** Compares version vectors with a naive model: sets of writes, each with the writes that it supersedes. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { changeOf, createTree, isLeaf, leafOf, root } from './merkle.ts';
import { type Cell, emptyCell, latest, merge, replacing } from './versions.ts';

/** Either `writer` reads at replica `from` and writes to `to`, or `from` replicates its cell to `to`. */
const step = fc.record({ replicates: fc.boolean(), from: fc.nat(2), to: fc.nat(2), writer: fc.constantFrom('a', 'b') });

test('a replica keeps exactly the writes that no other write it has received supersedes', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
      const replicas: Cell[] = [emptyCell, emptyCell, emptyCell];
      const received = [new Set<number>(), new Set<number>(), new Set<number>()];
      const replaced: ReadonlySet<number>[] = [];
      const counts = { a: 0, b: 0 };
      for (const { replicates, from, to, writer } of steps) {
        const source = replicas[from] as Cell;
        if (replicates) {
          replicas[to] = merge(replicas[to] as Cell, source);
          for (const write of received[from] ?? []) received[to]?.add(write);
          continue;
        }
        const value = replaced.push(new Set(received[from])) - 1;
        const version = { dot: [writer, ++counts[writer]] as const, number: 0, value };
        // The write may be stored on a different replica than the one that was read.
        replicas[to] = merge(replicas[to] as Cell, replacing(source.context, version));
        for (const write of [...(received[from] ?? []), value]) received[to]?.add(write);
      }
      for (const [at, { versions }] of replicas.entries()) {
        const all = [...(received[at] ?? [])];
        const kept = all.filter((write) => !all.some((other) => replaced[other]?.has(write)));
        expect(versions.map(({ value }) => value as number).sort((a, b) => a - b)).toEqual(kept.sort((a, b) => a - b));
      }
    }),
    { seed: 11, numRuns: 700 },
  );
});

test('the latest version does not depend on the merge order', async () => {
  const cell = fc
    .record({ writer: fc.constantFrom('a', 'b', 'c'), count: fc.integer({ min: 1, max: 4 }), number: fc.nat(3) })
    .map(({ writer, count, number }) => replacing({}, { dot: [writer, count], number: number * 5 + count, value: 0 }));
  const dots = (cells: readonly Cell[]) =>
    cells.reduce((a, b) => latest(merge(a, b)), emptyCell).versions.map(({ number, dot }) => [number, ...dot]);
  await fc.assert(
    fc.property(fc.uniqueArray(cell, { selector: ({ versions }) => String(versions[0]?.dot) }), (cells) => {
      expect(dots([...cells].reverse())).toEqual(dots(cells));
    }),
    { seed: 11 },
  );
});

test('two trees differ only on the paths to the leaves of differing keys', async () => {
  const cell = replacing({}, { dot: ['a', 1], number: 0, value: 1 });
  await fc.assert(
    fc.property(fc.uniqueArray(fc.string(), { maxLength: 20 }), fc.uniqueArray(fc.string()), (common, others) => {
      const [tree1, tree2] = [createTree(), createTree()];
      const missing = others.filter((key) => !common.includes(key));
      for (const key of common) for (const tree of [tree1, tree2]) tree.change(changeOf(key, emptyCell, cell));
      for (const key of missing) tree1.change(changeOf(key, emptyCell, cell));
      const leaves = new Set<number>();
      const descend = (place: number): void => {
        if (tree1.at(place) === tree2.at(place)) return;
        if (isLeaf(place)) leaves.add(place);
        else for (const child of [2 * place, 2 * place + 1]) descend(child);
      };
      descend(root);
      expect([...leaves].sort()).toEqual([...new Set(missing.map(leafOf))].sort());
    }),
    { seed: 11 },
  );
});
