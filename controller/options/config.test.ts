import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { loadConfig } from './config.ts';

test('loading a config leaves no copy of it, or of a module that it imports', async () => {
  const project = mkdtempSync(join(tmpdir(), 'pitchpole-config-'));
  const temporary = join(project, 'tmp');
  mkdirSync(temporary);
  vi.stubEnv('TMPDIR', temporary);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(project, { recursive: true });
  });
  writeFileSync(join(project, 'secret.ts'), "export const grep: string = 'hunter2';");
  writeFileSync(join(project, 'pitchpole.config.ts'), "import { grep } from './secret.ts'; export default { grep };");
  expect(await loadConfig(join(project, 'pitchpole.config.ts'))).toMatchObject({ grep: 'hunter2' });
  expect(readdirSync(project, { recursive: true }).sort()).toEqual(['pitchpole.config.ts', 'secret.ts', 'tmp']);
});
