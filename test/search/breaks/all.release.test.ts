/** The search finds each promise, operation and hook that a server breaks: always, only after a restart, or only after an upgrade. */
import { beforeAll, describe, test, vi } from 'vitest';
import { brokenCases, titleOf } from './cases.ts';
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
});
