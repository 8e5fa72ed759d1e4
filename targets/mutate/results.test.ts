import { expect, it } from 'vitest';
import { breakdownOf, inOrderOfInterest, type MutantResult, scoreOf } from './results.ts';

const mutant = (status: MutantResult['status'], differed = 0, line = 1): MutantResult => ({
  id: `${status} ${differed} ${line}`,
  file: 'a.ts',
  place: { line, column: 1, endLine: line, endColumn: 2 },
  kind: 'BooleanLiteral',
  before: [],
  after: [],
  status,
  runs: 10,
  differed,
});

it('leaves errors and unreached, untried and equivalent mutants out of the score', () => {
  const statuses = [
    'convicted',
    'timed-out',
    'unjudged',
    'survived',
    'unreached',
    'equal',
    'untried',
    'error',
  ] as const;
  expect(scoreOf(statuses.map((status) => mutant(status)))).toEqual({ found: 3, missed: 1, percent: 75 });
  expect(scoreOf([mutant('unreached')]).percent).toBeUndefined();
});

it('does not attribute the detections of an older result to client checkers', () => {
  const mutants = [mutant('convicted'), mutant('timed-out'), { ...mutant('convicted'), detectedBy: 'crash' as const }];
  expect(breakdownOf(mutants)).toMatchObject({ 'client-checker': 0, unclassified: 1, hang: 1, crash: 1 });
});

it('sorts survivors by the share of runs that they changed', () => {
  const order = [
    mutant('survived', 10, 7),
    mutant('survived', 2, 3),
    mutant('survived', 2, 5),
    mutant('unknown', 10),
    mutant('unreached'),
    mutant('survived'),
    mutant('convicted'),
  ];
  expect(inOrderOfInterest(order.toReversed())).toEqual(order);
});
