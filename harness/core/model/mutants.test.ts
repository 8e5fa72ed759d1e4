import { expect, it } from 'vitest';
import { inOrderOfInterest, type MutantResult, scoreOf } from './mutants.ts';

const mutant = (status: MutantResult['status'], differed = 0, line = 1): MutantResult => ({
  ...{ id: `${status} ${differed} ${line}`, file: 'a.ts', place: { line, column: 1, endLine: line, endColumn: 2 } },
  ...{ kind: 'BooleanLiteral', before: [], after: [], status, runs: 10, differed },
});

it('scores what was reached, tried and is no equal code', () => {
  const mutants = (['convicted', 'timed-out', 'unjudged', 'survived', 'unreached', 'equal', 'untried'] as const).map(
    (status) => mutant(status),
  );
  expect(scoreOf(mutants)).toEqual({ found: 3, missed: 1, percent: 75 });
  expect(scoreOf([mutant('unreached')]).percent).toBeUndefined();
});

it('puts first what changed the runs and was not convicted, and last of the survivors what changed nothing', () => {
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
