import { expect, it } from 'vitest';
import { type CoveredRun, reachedBy } from './reach.ts';
import type { Mutant } from './results.ts';

const mutant = (id: string, file: string, line: number, endLine = line): Mutant => ({
  id,
  file,
  place: { line, column: 1, endLine, endColumn: 80 },
  kind: 'BlockStatement',
  before: [],
  after: [],
});
const run = (flaw: string, seed: number, events: number, inNodes: string[], elsewhere: string[] = []): CoveredRun => ({
  run: { pattern: 'p', flaw, seed },
  coverage: {
    valid: 'valid',
    because: '',
    hash: '',
    events,
    milliseconds: 1,
    inNodes,
    elsewhere,
    inert: [],
    artifacts: [],
  },
});
const reached = (mutants: Mutant[], loaded: string[], runs: CoveredRun[]) =>
  reachedBy(mutants, new Set(loaded), runs).map(({ mutant: { id }, runs }) => [id, runs.length]);

it('includes a whole file if only nodes execute it', () => {
  const mutants = [mutant('handler', 'node.ts', 5), mutant('never', 'node.ts', 9), mutant('once', 'node.ts', 1)];
  expect(reached(mutants, ['once'], [run('a', 1, 10, ['handler']), run('a', 2, 10, [])])).toEqual([
    ['handler', 1],
    ['never', 0],
    ['once', 2],
  ]);
});

it('includes only the code inside node handlers from a mixed file', () => {
  const mutants = [
    mutant('node', 'config.ts', 1, 9),
    mutant('never in node', 'config.ts', 4),
    mutant('client', 'config.ts', 10, 19),
    mutant('never in client', 'config.ts', 12),
    mutant('faults', 'config.ts', 30),
    mutant('other', 'checker.ts', 1),
  ];
  expect(reached(mutants, ['faults'], [run('a', 1, 10, ['node'], ['client', 'other'])])).toEqual([
    ['node', 1],
    ['never in node', 0],
  ]);
});

it('starts with the run that covers the most, then alternates scenarios', () => {
  const runs = [run('a', 1, 10, ['m', 'x']), run('a', 2, 10, ['m', 'x', 'y']), run('b', 1, 10, ['m'])];
  const [found] = reachedBy([mutant('m', 'node.ts', 1)], new Set(), runs);
  expect(found?.runs.map(({ flaw, seed }) => flaw + seed)).toEqual(['a2', 'b1', 'a1']);
});

it('skips runs in which a mutant changes no value, unless it executes at load time', () => {
  const same = run('a', 1, 10, ['m']);
  const runs = [{ ...same, coverage: { ...same.coverage, inert: ['m'] } }, run('a', 2, 10, ['m'])];
  const mutants = [mutant('m', 'node.ts', 1)];
  expect(reachedBy(mutants, new Set(), runs)).toMatchObject([{ runs: [{ seed: 2 }], inertIn: 1 }]);
  expect(reached(mutants, ['m'], runs)).toEqual([['m', 2]]);
});
