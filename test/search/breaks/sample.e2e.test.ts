/** A sample of `all.release.test.ts`: one case for each contract, and for each moment. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { brokenCases, titleOf } from './cases.ts';
import { canBuild, createProject, expectedCodes, type Project } from './search.ts';

const sample = [
  'consensus: watch is broken (restart)',
  'keyValue: survives is broken (upgrade)',
  'keyValue: rollBack is broken (always)',
  'keyValue: rollBack never works (always)',
  'log: deduplicates is broken (restart)',
  'replication: maxWritePause is broken (always)',
  'workload: compact is broken (upgrade)',
];
const cases = brokenCases().filter((one) => sample.includes(titleOf(one)));

let project: Project | undefined;
beforeAll(() => {
  project = canBuild ? createProject() : undefined;
});
afterAll(() => project?.remove());

test('the sample names cases that exist', () => {
  expect(cases.map(titleOf).sort()).toEqual(sample.toSorted());
});

test.skipIf(!canBuild).each(cases.map((one) => [titleOf(one), one] as const))('%s', async (_, one) => {
  const ended = await project?.search(one);
  expect(expectedCodes(one), `${ended?.out}${ended?.err}`).toContain(ended?.code);
});
