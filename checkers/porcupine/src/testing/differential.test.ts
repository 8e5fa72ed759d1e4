// A sample of the million histories that `npm run bench -- differential` checks.
import { describe, expect, it } from 'vitest';
import { compareLarge, compareSmall, largeSubjects, smallSubjects } from './differential.ts';

const [small, large] = await Promise.all([smallSubjects(), largeSubjects()]);

import { compareShortcuts, lostHeavy } from './lost-heavy.ts';

const runs = Number(process.env.PORCUPINE_RUNS ?? 50);

describe('small histories, against brute force', () => {
  it.each(small.map((subject) => [subject.name, subject] as const))('%s', (_, subject) => {
    const seen = { valid: 0, invalid: 0 };
    for (let seed = 0; seed < runs; seed++) {
      const operations = subject.source.small(seed);
      const { verdict, fault } = compareSmall(subject, operations);
      seen[verdict]++;
      expect(fault, `seed ${seed}: ${JSON.stringify(operations)}`).toBeUndefined();
    }
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(0);
  });
});

describe('larger histories, the fast path against the search', () => {
  it.each(large.map((subject) => [subject.name, subject] as const))('%s', (_, subject) => {
    let compared = 0;
    for (let seed = 0; seed < Math.ceil(runs / 5); seed++) {
      const operations = subject.source.large(seed);
      const outcome = compareLarge(subject, operations, 2_000);
      if (outcome?.isCompared) compared++;
      expect(outcome?.fault, `seed ${seed}: ${JSON.stringify(operations)}`).toBeUndefined();
    }
    expect(compared).toBeGreaterThan(0);
  });
});

it('registers with many lost operations, every search shortcut against brute force', () => {
  const seen = { valid: 0, invalid: 0, shortcuts: 0 };
  for (let seed = 0; seed < 10 * runs; seed++) {
    const history = lostHeavy(seed);
    const { verdict, shortcuts, fault } = compareShortcuts(history);
    seen[verdict]++;
    seen.shortcuts += shortcuts;
    expect(fault, `seed ${seed}: ${JSON.stringify(history.operations)}`).toBeUndefined();
  }
  expect(Math.min(seen.valid, seen.invalid, seen.shortcuts)).toBeGreaterThan(runs / 2);
});
