import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { systems } from '../../targets/systems/index.ts';
import { untestedSystems } from '../../targets/systems/untested/index.ts';
import { estimatedPieces } from './estimates.ts';
import { readOptions } from './options.ts';
import { planNight, selectPieces, stageOf, totalEstimate } from './plan.ts';
import { allPieces, firstSeedOf, type Piece } from './stages.ts';

const pieces = allPieces(0);
const defaults = readOptions(['--date', '2027-01-31']);
const namesOf = (some: readonly Piece[]): string[] => some.map(({ name }) => name);
const rotating = (some: readonly Piece[]): string[] => namesOf(some.filter(({ schedule }) => schedule === 'rotating'));
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

describe.each([
  { count: 1, maxNights: 10 },
  { count: 4, maxNights: 2 },
])('with the default budget and $count shards', ({ count, maxNights }) => {
  const shardsOn = (day: number) =>
    range(count).map((index) => planNight(pieces, { ...defaults, day, shard: { index: index + 1, count } }));
  const nights = shardsOn(0)[0]?.nights ?? Number.NaN;

  it(`a cycle has at most ${maxNights} nights, and runs each piece once, whatever its first day`, () => {
    expect(nights).toBeLessThanOrEqual(maxNights);
    const plans = range(2 * nights).map((offset) => shardsOn(defaults.day + offset));
    for (const start of range(nights)) {
      const cycle = plans.slice(start, start + nights).flat();
      expect(cycle.flatMap(({ tonight }) => rotating(tonight)).sort()).toEqual(rotating(pieces).sort());
    }
  });

  it('every night runs each guide once, a real system and a mechanism on containers, and fits into two hours', () => {
    const guides = namesOf(pieces).filter((name) => name.startsWith('guides/'));
    for (const plans of range(nights).map(shardsOn)) {
      const all = plans.flatMap(({ tonight }) => tonight);
      expect(namesOf(all).filter((name) => guides.includes(name))).toEqual(guides);
      expect(all.map(stageOf)).toEqual(expect.arrayContaining(['guides', 'systems', 'mechanisms']));
      for (const { tonight } of plans) expect(totalEstimate(tonight)).toBeLessThan(7_200_000);
    }
  });

  it('a piece that is left out runs on the night and shard that the plan names', () => {
    const others = shardsOn(defaults.day).at(-1)?.others ?? [];
    const later = range(nights).map((offset) => shardsOn(defaults.day + offset));
    expect(others.length).toBeGreaterThan(0);
    for (const { piece, inNights, shard } of others) expect(later[inNights]?.[shard - 1]?.tonight).toContain(piece);
  });
});

it('the pieces of a night take turns at being first, so that a night that runs late does not always drop the same one', () => {
  const { nights, tonight } = planNight(pieces, defaults);
  const firsts = rotating(tonight).map(
    (_, cycle) => rotating(planNight(pieces, { ...defaults, day: defaults.day + cycle * nights }).tonight)[0],
  );
  expect(firsts.sort()).toEqual(rotating(tonight).sort());
});

it('each date has its own seeds', () => {
  const commandsOn = (day: number) => allPieces(firstSeedOf(day)).find(({ name }) => name === 'systems/etcd')?.commands;
  expect(commandsOn(defaults.day)).not.toEqual(commandsOn(defaults.day + 1));
  expect(firstSeedOf(39_999)).toBeLessThan(2 ** 32);
});

it('every estimate belongs to a piece, and no two pieces share a name', () => {
  const onEveryHost = estimatedPieces.filter((name) => !name.startsWith('platforms/'));
  expect(onEveryHost.filter((name) => !namesOf(pieces).includes(name))).toEqual([]);
  expect(new Set(namesOf(pieces)).size).toBe(pieces.length);
});

it('every real system has a piece', () => {
  const tested = Object.keys(systems).filter((name) => !(name in untestedSystems));
  const parts = namesOf(pieces).flatMap((name) => /^systems\/(.*)/.exec(name)?.[1] ?? []);
  expect(parts.sort()).toEqual(tested.sort());
});

it('every benchmark runs in some piece', () => {
  const commands = pieces.flatMap((piece) => piece.commands).filter((words) => words[1] === 'bench/main.ts');
  const files = new Set(['main.ts', ...commands.map((words) => `${words[2]}.ts`)]);
  expect([...files].sort()).toEqual(readdirSync('bench').filter((file) => file.endsWith('.ts')));
});

const planOf = (...args: string[]): string[] => {
  const options = readOptions(args);
  return namesOf(planNight(selectPieces(pieces, options.filters), options).tonight);
};

it.each([
  ['presets', ['build', 'presets/consensus', 'presets/references']],
  ['systems/etcd', ['build', 'engine', 'systems/etcd']],
  ['mutants/lock', ['build', 'mutants/lock']],
  ['compose', ['compose']],
  ['track-record', ['browser', 'build', 'compose', 'containers/test/track-record', 'engine', 'lockstep']],
])('naming %s runs all of it, with its setup', (filter, expected) => {
  expect(planOf(filter).sort()).toEqual(expected);
});

it.each([
  [['mutnats'], 'Unknown stage or piece `mutnats`'],
  [['--budget', '30m'], 'The budget is too small'],
  [['--budget', '90'], '--budget'],
  [['--date', '2027-02-30'], '--date'],
  [['--shard', '5/4'], '--shard'],
  [['--seeds', '3'], '--seeds'],
])('%j is refused', (args, message) => {
  expect(() => planOf(...args)).toThrow(message);
});
