/** The server of `all.release.test.ts` passes the search if it breaks nothing, so that its failures there mean something. */
import { beforeAll, describe, test, vi } from 'vitest';
import { correctCases, titleOf } from './cases.ts';
import { canBuild, createProject, type Project } from './search.ts';

vi.setConfig({ maxConcurrency: 2 });

describe.skipIf(!canBuild)('a correct server', () => {
  let project: Project;
  beforeAll(() => {
    project = createProject();
    return project.remove;
  });

  test.concurrent.for(correctCases.map((one) => [titleOf(one), one] as const))('%s', async ([, one], { expect }) => {
    const { code, out, err } = await project.search(one);
    expect(code, `${out}${err}`).toBe(0);
  });
});
