/** Version vectors against the plain truth: sets of writes, each with all that it has replaced. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { changeOf, createTree, isLeaf, leafOf, root } from './merkle.ts';
import { type Cell, latest, merge, nothing, replacing } from './versions.ts';

/** `writer` writes at a replica after it has read there, or what one replica has is given to another. */
const step = fc.record({ gives: fc.boolean(), from: fc.nat(2), to: fc.nat(2), writer: fc.constantFrom('a', 'b') });

test('replicas that have heard the same writes keep exactly those that no other one has replaced', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
      const replicas: Cell[] = [nothing, nothing, nothing];
      const heard = [new Set<number>(), new Set<number>(), new Set<number>()];
      const replaced: ReadonlySet<number>[] = [];
      const counts = { a: 0, b: 0 };
      for (const { gives, from, to, writer } of steps) {
        const source = replicas[from] as Cell;
        if (gives) {
          replicas[to] = merge(replicas[to] as Cell, source);
          for (const write of heard[from] ?? []) heard[to]?.add(write);
          continue;
        }
        const value = replaced.push(new Set(heard[from])) - 1;
        const version = { dot: [writer, ++counts[writer]] as const, number: 0, value };
        // It is stored elsewhere, and perhaps never where it was read.
        replicas[to] = merge(replicas[to] as Cell, replacing(source.context, version));
        for (const write of [...(heard[from] ?? []), value]) heard[to]?.add(write);
      }
      for (const [at, { versions }] of replicas.entries()) {
        const all = [...(heard[at] ?? [])];
        const kept = all.filter((write) => !all.some((other) => replaced[other]?.has(write)));
        expect(versions.map(({ value }) => value as number).sort((a, b) => a - b)).toEqual(kept.sort((a, b) => a - b));
      }
    }),
    { seed: 11, numRuns: 700 },
  );
});

test('in whatever order cells are merged, the latest is the same', () => {
  const cell = fc
    .record({ writer: fc.constantFrom('a', 'b', 'c'), count: fc.integer({ min: 1, max: 4 }), number: fc.nat(3) })
    .map(({ writer, count, number }) => replacing({}, { dot: [writer, count], number: number * 5 + count, value: 0 }));
  const dots = (cells: readonly Cell[]) =>
    cells.reduce((a, b) => latest(merge(a, b)), nothing).versions.map(({ number, dot }) => [number, ...dot]);
  fc.assert(
    fc.property(fc.uniqueArray(cell, { selector: ({ versions }) => String(versions[0]?.dot) }), (cells) => {
      expect(dots([...cells].reverse())).toEqual(dots(cells));
    }),
    { seed: 11 },
  );
});

test('two trees differ on the way to the leaf of each key that differs, and nowhere else', () => {
  const cell = replacing({}, { dot: ['a', 1], number: 0, value: 1 });
  fc.assert(
    fc.property(fc.uniqueArray(fc.string(), { maxLength: 20 }), fc.uniqueArray(fc.string()), (common, others) => {
      const [one, other] = [createTree(), createTree()];
      const missing = others.filter((key) => !common.includes(key));
      for (const key of common) for (const tree of [one, other]) tree.change(changeOf(key, nothing, cell));
      for (const key of missing) one.change(changeOf(key, nothing, cell));
      const leaves = new Set<number>();
      const down = (place: number): void => {
        if (one.at(place) === other.at(place)) return;
        if (isLeaf(place)) leaves.add(place);
        else for (const below of [2 * place, 2 * place + 1]) down(below);
      };
      down(root);
      expect([...leaves].sort()).toEqual([...new Set(missing.map(leafOf))].sort());
    }),
    { seed: 11 },
  );
});
