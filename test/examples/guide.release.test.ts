/** Runs the examples of docs/reference/actions.md on the shop. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { testEnvironment } from '../../harness/worlds/compose/resolve/testing/fixtures.ts';
import { copyShop, linkPackage, useProject } from '../docs/guides/project.ts';
import { run } from '../testing/program.ts';
import { configWithExamples, exampleNames } from './guide.ts';
import { provideOfficialImages } from './images.ts';

const project = useProject(async (folder) => {
  await provideOfficialImages('shop');
  linkPackage(folder);
  copyShop(folder);
  writeFileSync(join(folder, 'pitchpole.config.ts'), configWithExamples);
});

// The shop has no leader, so that example is only type-checked.
it.each(exampleNames.filter((name) => !name.startsWith('inspect')))(
  'the example %s passes on the shop',
  async (name) => {
    const filter = name.startsWith('faults') ? name : `${name}/kill`;
    const { PITCHPOLE_COMPOSE = '' } = testEnvironment();
    const { code, out, err } = await run(['run', filter, '--fail-on', 'unknown'], project(), { PITCHPOLE_COMPOSE });
    expect([code, out], out + err).toEqual([0, expect.stringContaining('PASS (no violation)')]);
  },
);
