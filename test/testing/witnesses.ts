/** What runs have failed to put to the test. */
import type { RunResult } from '../../targets/catalogue/results.ts';

export const lacksOf = ({ witnesses = [] }: Pick<RunResult, 'witnesses'>): string[] =>
  witnesses.filter(({ seen }) => seen === 0).map(({ lack }) => lack);
