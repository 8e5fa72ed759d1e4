import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { systems } from '../../targets/systems/index.ts';
import { untestedSystems } from '../../targets/systems/untested/index.ts';
import { estimatedPieces } from './estimates.ts';
import { readOptions } from './options.ts';
import { type Piece, setupScripts } from './pieces.ts';
import { piecesOfShard, selectPieces, setupOf, totalEstimate } from './plan.ts';
import { releasePieces } from './release.ts';
import { firstSeedOn, soakPieces } from './soak.ts';

const release = releasePieces();
const soak = soakPieces(0);
const pieces = [...release, ...soak];
const namesOf = (some: readonly Piece[]): string[] => some.map(({ name }) => name);

it.each([1, 2, 4, 7])('%i shards run each piece once, and differ by less than the longest piece', (count) => {
  const shards = Array.from({ length: count }, (_, index) => piecesOfShard(release, { index: index + 1, count }));
  expect(namesOf(shards.flat()).sort()).toEqual([...new Set(namesOf(release))].sort());
  const totals = shards.map(totalEstimate);
  const longest = Math.max(...release.map(({ estimate }) => estimate));
  expect(Math.max(...totals) - Math.min(...totals)).toBeLessThan(longest);
});

it('the soak job has new seeds each day', () => {
  const seedAt = (time: string) => firstSeedOn(new Date(time));
  expect(seedAt('2027-01-31T23:59Z')).toBe(seedAt('2027-01-31T00:00Z'));
  expect(soakPieces(seedAt('2027-02-01'))).not.toEqual(soakPieces(seedAt('2027-01-31')));
});

it('every estimate belongs to a piece', () => {
  const names = [...namesOf(pieces), ...Object.keys(setupScripts)];
  expect(estimatedPieces.filter((name) => !names.includes(name))).toEqual([]);
});

it('every real system has a piece', () => {
  const tested = Object.keys(systems).filter((name) => !(name in untestedSystems));
  const parts = namesOf(release).flatMap((name) => /^systems\/(.*)/.exec(name)?.[1] ?? []);
  expect(parts.sort()).toEqual(tested.sort());
});

it('every benchmark runs in some piece', () => {
  const commands = pieces.flatMap((piece) => piece.commands).filter((words) => words[1] === 'bench/main.ts');
  const files = new Set(['main.ts', ...commands.map((words) => `${words[2]}.ts`)]);
  expect([...files].sort()).toEqual(readdirSync('bench').filter((file) => file.endsWith('.ts')));
});

const planOf = (...args: string[]): string[] => {
  const selected = selectPieces(pieces, readOptions(['release', ...args]).filters);
  return namesOf([...setupOf(selected), ...selected]);
};

it.each([
  ['presets', ['build', 'presets/consensus', 'presets/references']],
  ['systems/etcd', ['build', 'engine', 'systems/etcd']],
  ['mutants/lock', ['build', 'mutants/lock']],
  ['track-record', ['browser', 'build', 'compose', 'containers/test/catalogue/track-record', 'engine', 'lockstep']],
])('naming %s runs all of it, with its setup', (filter, expected) => {
  expect(planOf(filter).sort()).toEqual(expected);
});

it.each([
  [['mutnats'], 'Unknown group or piece `mutnats`'],
  [['--seed', '3'], 'has fixed seeds'],
  [['--shard', '5/4'], '--shard'],
  [['--seeds', '3'], '--seeds'],
])('%j is refused', (args, message) => {
  expect(() => planOf(...args)).toThrow(message);
});
