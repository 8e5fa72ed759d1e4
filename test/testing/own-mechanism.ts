/** Writes the mechanism from `docs/contributing/extending.md` and a config file, importing from the installed package as a user would. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { stepsOf } from './page.ts';

const withPackageImports = (source: string): string =>
  source.replaceAll(/'[#.].*\/(define\.ts|types)'/g, "'pitchpole'").replaceAll(/'(#|\.\.\/).*'/g, "'pitchpole/sim'");

export function writeOwnMechanism(folder: string): void {
  mkdirSync(join(folder, 'cell'));
  for (const step of stepsOf('../contributing/extending.md#add-a-mechanism')) {
    if (step.kind !== 'create' || step.path.endsWith('.test.ts')) continue;
    writeFileSync(join(folder, 'cell', basename(step.path)), withPackageImports(step.text));
  }
  writeFileSync(
    join(folder, 'pitchpole.config.ts'),
    "import { defineConfig } from 'pitchpole';\nimport { cell } from './cell/patterns.ts';\nexport default defineConfig({ targets: [cell] });\n",
  );
}
