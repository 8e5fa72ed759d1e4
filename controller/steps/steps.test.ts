import { expect, test } from 'vitest';
import { fault, historyOf, note } from '../../checkers/lib/history.fixture.ts';
import type { Round } from '../../harness/core/search/round.ts';
import { episodeNote } from '../../harness/core/search/round.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { problemOf } from '../../harness/histories/line-schema.ts';
import { allAbilities } from '../../workloads/search/draw/abilities.fixture.ts';
import { drawTrial } from '../../workloads/search/draw/rounds.ts';
import { parseSteps } from './read.ts';
import { stepsText } from './write.ts';

const saved = (rounds: readonly Round[], faults = [] as ReturnType<typeof fault>[]): string =>
  stepsText(
    historyOf({
      header: { pattern: 'kv/generated', seed: 7, changed: { nodes: 5, set: { move: 'x' } } },
      events: rounds.map((round, index) => note('?', episodeNote, { number: index + 1, round }, 100 * index)),
      faults,
    }),
  ) as string;

test('any drawn rounds are read as they were saved, with one line for each step', () => {
  const rounds = Array.from({ length: 150 }, (_, seed) => drawTrial(allAbilities, createRandom(seed), 1000)).flat();
  const text = saved(rounds);
  const read = parseSteps(text, 'a.yaml');
  expect(read).toMatchObject({ test: 'kv/generated', seed: 7, nodes: 5, set: { move: 'x' } });
  expect(read.rounds.map((round) => ({ ...round, steps: round.steps.map(({ source: _, ...step }) => step) }))).toEqual(
    rounds,
  );
  const lines = text.split('\n');
  for (const { source, move } of read.rounds.flatMap(({ steps }) => steps))
    expect(lines[Number(source?.line) - 1]).toMatch(new RegExp(`^ +- { .*move: ${move.do},.* }$`));
  const events = read.rounds.map((round) => ({ ...note('?', episodeNote, { round }, 0), t: 'event' }));
  expect(events.flatMap((line) => problemOf(line) ?? [])).toEqual([]);
});

test('a saved file names the crash site that its round has reached', () => {
  const [round] = parseSteps('{ test: a, rounds: [{ steps: [{ move: crash-at-site }] }] }', 'a.yaml').rounds as [Round];
  const crash = fault('crash-point', ['n1'], 150, 160, { trap: { setAt: 0, site: 'sync of wal after write' } });
  const { rounds } = parseSteps(saved([round, round], [crash]), 'a.yaml');
  expect(rounds.map(({ steps }) => steps[0]?.move)).toEqual([
    { do: 'crash-at-site' },
    { do: 'crash-at-site', sites: ['sync of wal after write'] },
  ]);
});

const withStep = (step: string): string =>
  `test: kv/generated\nrounds:\n  - steps:\n      - move: hold\n      - ${step}\n`;

test.each([
  [withStep('move: leav'), '5: `move` does not take `leav`.', 'Did you mean `leave`?'],
  [withStep('move: leave'), '5: `by` is missing.', 'partition, pause'],
  [withStep('move: hold\n        delay: 5'), '6: `delay` is no field here.', 'steps-files.md'],
  [withStep('{ move: hold, count: 5 }'), '5: `count` is no field here.', 'Remove'],
  [withStep('{ move: hold, delayMs: 5s }'), '5: `delayMs` does not take `5s`.', 'number'],
  [withStep('{ move: flood, count: -1 }'), '5: `count` does not take `-1`.', '1'],
  [withStep('hold'), '5: `steps` does not take `hold`.', 'object'],
  [withStep('{ move: hold, move: stall }'), '5: this is not valid YAML', 'Correct'],
  [withStep('*missing'), '1: this is not valid YAML', 'aliases'],
  [withStep('move: hold\n---\ntest: a'), '6: a second document begins.', 'file of its own'],
  ['rounds: []', '1: `test` is missing.', 'Add'],
  ['services:\n  db: {}', '2: `services` is no field here.', 'steps-files.md'],
  ['', '1: this is no steps file.', '`rounds`'],
])('refuses %j', (text, message, hint) => {
  expect(() => parseSteps(text, 'a.yaml')).toThrow(
    expect.objectContaining({
      code: 'bad-usage',
      message: expect.stringContaining(`a.yaml:${message}`),
      hint: expect.stringContaining(hint),
    }),
  );
});

const doubling = Array.from({ length: 40 }, (_, level) => `a${level + 1}: &a${level + 1} [*a${level}, *a${level}]`);

test.each([
  ['a loop of aliases', withStep('&step { move: roll, role: *step }'), 'has an alias inside'],
  ['deep nesting', withStep(`${'['.repeat(10_000)}${']'.repeat(10_000)}`), 'has more than 200 levels'],
  ['aliases that multiply', ['a0: &a0 [1]', ...doubling].join('\n'), 'more than 1,000,000 values'],
  ['a huge wrong value', withStep(`{ move: ${'x'.repeat(100_000)} }`), /^.{0,200}…`\.$/],
])('refuses %s in one short sentence', (_, text, message) => {
  expect(() => parseSteps(text, 'a.yaml')).toThrow(message);
});
