/** The search finds each promise, operation and hook that a server breaks: always, only after a restart, or only after an upgrade. */
import { beforeAll, describe, test, vi } from 'vitest';
import { brokenCases, type Case, titleOf } from './cases.ts';
import { canBuild, createProject, expectedCodes, type Project } from './search.ts';

vi.setConfig({ maxConcurrency: 2 });

describe.skipIf(!canBuild)('a broken server', () => {
  let project: Project;
  beforeAll(() => {
    project = createProject();
    return project.remove;
  });

  test.concurrent.for(brokenCases().map((one) => [titleOf(one), one] as const))('%s', async ([, one], { expect }) => {
    const { code, out, err } = await project.search(one);
    expect(expectedCodes(one), `${out}${err}`).toContain(code);
  });

  test.concurrent.for(['leave', 'toleratesWipedMinority'])(
    'the first trial of a workload finds that %s loses all data, although new writes follow',
    async (name, { expect }) => {
      const one = brokenCases().find((other) => titleOf(other) === `workload: ${name} is broken (always)`);
      const { code, out } = await project.search(one as Case, '1ms');
      expect(code, out).toBe(1);
    },
  );

  test.concurrent.for([1, 2, 3])(
    'the loss of a primary that the upgrade has spared is no witness for the new release, on seed %i',
    async (seed, { expect }) => {
      const one = brokenCases().find((other) => titleOf(other) === 'replication: fenced is broken (upgrade)');
      const { code, out } = await project.search(one as Case, '1ms', seed);
      expect([1, 2], out).toContain(code);
      expect(out).toContain(code === 1 ? 'two-primaries' : 'in the new release, `fenced` was not tested');
    },
  );
});
