import { expect, test } from 'vitest';
import { compareAll, explain, inconclusiveLimit, inconclusiveShare, isWrong } from './compare.ts';

test('2,000 generated services get the right verdicts', async () => {
  const all = await compareAll(2000);
  expect(all.filter(isWrong).map(explain)).toEqual([]);
  expect(inconclusiveShare(all)).toBeLessThan(inconclusiveLimit);

  // The oracle's own check: it finds nothing without a defect, and each defect does visible harm on some seed.
  expect(all.filter(({ design, kind }) => design.defect === undefined && kind !== 'sound').map(explain)).toEqual([]);
  const visible = all.filter(({ kind }) => kind !== 'sound' && kind !== 'violating, hidden');
  const defectsOf = (runs: typeof all) => new Set(runs.flatMap(({ design }) => design.defect ?? []));
  expect(defectsOf(visible)).toEqual(defectsOf(all));
}, 1_500_000);
