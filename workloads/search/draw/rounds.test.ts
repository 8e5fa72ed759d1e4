import { countBy } from 'es-toolkit';
import { expect, it } from 'vitest';
import type { Round } from '#harness/core/search/round';
import { createRandom } from '#harness/core/util/random';
import { problemOf } from '#harness/histories/line-schema';
import type { Abilities } from '../abilities.ts';
import { refuseWrittenSteps } from '../written-steps.ts';
import { fewAbilities as least, allAbilities as most } from './abilities.fixture.ts';
import { drawRounds, drawTrial } from './rounds.ts';
import { situationsIn } from './situations.ts';
import { drawSwarm } from './swarm.ts';
import { kindFor } from './wanted.ts';

const trialsOf = (abilities: Abilities, length = 500) =>
  Array.from({ length }, (_, seed) => drawTrial(abilities, createRandom(seed), 1000));

it.each([
  ['few', least],
  ['all', most],
])('draws everything that %s promises allow, and nothing else', (_, abilities) => {
  const steps = trialsOf(abilities)
    .flat()
    .flatMap((round) => round.steps);
  expect(new Set(steps.map(({ trigger }) => trigger.on))).toEqual(new Set(abilities.triggers));
  expect(new Set(steps.map(({ move }) => move.do))).toEqual(new Set(abilities.moves));
  const nemeses = steps.flatMap(({ move }) => ('by' in move ? move.by : []));
  const stops = abilities.stoppedNodes > 0 ? ['stop'] : [];
  expect(new Set(nemeses)).toEqual(
    new Set(['partition', 'pause', ...stops, ...abilities.crashes, ...abilities.damages]),
  );
});

it.each([least, most])('draws no step that would be refused in a steps file', (abilities) => {
  const written = (rounds: Round[]): Round[] =>
    rounds.map((round) => ({
      ...round,
      steps: round.steps.map((step) => ({ ...step, source: { file: 'f', line: 1 } })),
    }));
  expect(() => refuseWrittenSteps(written(trialsOf(abilities).flat()), abilities)).not.toThrow();
  expect(() => refuseWrittenSteps(written(trialsOf(most).flat()), { ...most, crashes: ['kill'] })).toThrow(
    'f:1: the service does not promise to survive `power`.',
  );
});

it('does not claim that a hook is missing if only a step cannot call it', () => {
  const written = { role: 'leader', move: { do: 'hook', name: 'trim' }, source: { file: 'f', line: 1 } } as const;
  const rounds = drawTrial(most, createRandom(1), 1000).map((round) => ({
    ...round,
    steps: round.steps.map((step) => ({ ...step, ...written })),
  }));
  expect(() => refuseWrittenSteps(rounds, most)).toThrow('f:1: the service does not let a step call the hook `trim`.');
});

it('draws plain data, and mostly one round for a trial', () => {
  const trials = trialsOf(most);
  expect(JSON.parse(JSON.stringify(trials))).toStrictEqual(trials);
  expect(trials.filter(({ length }) => length === 1).length).toBeGreaterThan(400);
});

it('draws rounds that a history can store, and a misspelt trigger there is refused', () => {
  const lines = trialsOf(most)
    .flat()
    .map((round) => ({ t: 'event', at: 0, node: '?', kind: 'note', name: 'episode', data: { round } }));
  expect(lines.flatMap((line) => problemOf(line) ?? [])).toEqual([]);
  const misspelt = JSON.parse(JSON.stringify(lines[0]).replace('"on":"', '"on":"x'));
  expect(problemOf(misspelt)).toContain('`data.round.steps.0.trigger.on`');
});

it('gives more trials to the kind of round and the hook that have been tried least, and leaves most as they are', () => {
  const abilities = { ...most, hooks: ['snapshot', 'transfer'] };
  const usual = trialsOf(abilities);
  const rounds = Object.fromEntries(usual.flat().map(({ kind }) => [kind, kind === 'long outages' ? 5 : 50]));
  const guided = trialsOf({ ...abilities, tried: { rounds }, earlierCalls: { snapshot: 50 } });
  const count = (trials: unknown[], text: string) => JSON.stringify(trials).split(`"${text}"`).length - 1;
  expect(count(guided, 'long outages')).toBeGreaterThan(2 * count(usual, 'long outages'));
  expect(count(guided, 'transfer')).toBeGreaterThan(count(guided, 'snapshot'));
  const same = guided.filter((trial, seed) => JSON.stringify(trial) === JSON.stringify(usual[seed]));
  expect(same.length).toBeGreaterThan(400);
});

it('gives half of the trials to a kind of round until it has had a few', () => {
  const kinds = trialsOf(most).flat();
  const rounds = Object.fromEntries(kinds.map(({ kind }) => [kind, kind === 'hanging disks' ? 2 : 50]));
  const trials = trialsOf({ ...most, tried: { rounds } });
  expect(trials.filter(([first]) => first?.kind === 'hanging disks').length / trials.length).toBeGreaterThan(0.4);
});

it('prefers a situation that the search has not had', () => {
  const rare = 'leave leader: behind, hook follower';
  const situationsOf = (abilities: Abilities) => trialsOf(abilities, 2000).flat().flatMap(situationsIn);
  const usual = situationsOf(most);
  const others = trialsOf(most, 5000).flat();
  const situations = Object.fromEntries(others.flatMap(situationsIn).map((name) => [name, name === rare ? 0 : 9]));
  const count = (names: string[]) => names.filter((name) => name === rare).length;
  expect(count(situationsOf({ ...most, tried: { situations } }))).toBeGreaterThan(3 * (count(usual) + 1));
});

it('thins out no kind of round, and no round without a situation, for the rare situations', () => {
  const firstRoundsOf = (abilities: Abilities) => trialsOf(abilities).flatMap((trial) => trial.slice(0, 1));
  const usual = firstRoundsOf(most);
  const guided = firstRoundsOf({ ...most, tried: { situations: countBy(usual.flatMap(situationsIn), String) } });
  const without = (rounds: Round[]) => rounds.filter((round) => situationsIn(round).length === 0).length;
  expect(guided).not.toEqual(usual);
  expect(guided.map(({ kind }) => kind)).toEqual(usual.map(({ kind }) => kind));
  expect(without(guided)).toBeGreaterThan(0.95 * without(usual));
});

it('restarts each node again in some trials with a power cut, and in no other', () => {
  const cutsPower = (round: Round) => JSON.stringify(round.steps).includes('"by":"power"');
  const withPower = trialsOf(most).filter((trial) => trial.some(cutsPower));
  const restarted = trialsOf(most).filter((trial) => trial.at(-1)?.kind === 'restarts after a power cut');
  expect(withPower).toEqual(expect.arrayContaining(restarted));
  expect(restarted.length / withPower.length).toBeGreaterThan(0.15);
  expect(restarted[0]?.at(-1)?.steps.filter(({ move }) => move.do === 'roll')).toHaveLength(most.stoppedNodes);
});

it('makes a node lead after it has missed a flood, because only a leader may answer from its own data', () => {
  const rounds = trialsOf(most).flat();
  const floods = rounds.filter(({ steps }) => steps.some(({ move }) => move.do === 'flood'));
  expect(new Set(floods.map(({ ending }) => ending))).toEqual(new Set(['each-leads']));
});

it('goes on with load alone if no fault is allowed', () => {
  const [, second, third] = drawRounds({ ...least, moves: ['return', 'silence'] }, createRandom(1), 1000);
  expect([second?.kind, third?.kind]).toEqual(['load without faults', 'load without faults']);
});

it('tests new addresses on each node of the first group, and restarts no other', () => {
  const groups = [
    { name: 'db', nodes: ['db1', 'db2', 'db3'], quorum: 2 },
    { name: 'proxy', nodes: ['proxy'], quorum: 1 },
  ];
  const move = { do: 'roll', recreate: 'new-address' } as const;
  const steps = kindFor({ do: 'move', move }).draw(drawSwarm({ ...most, groups }, createRandom(1)), 0);
  expect(steps).toMatchObject([1, 2, 3].map(() => ({ group: 'db', move })));
});
