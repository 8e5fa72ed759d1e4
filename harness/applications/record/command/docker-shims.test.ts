import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import { expect, test } from 'vitest';
import { installShims } from './docker-shims.ts';

test('the folder on the PATH is removed after kill -9', async () => {
  const program = `
    import { installShims } from '${new URL('docker-shims.ts', import.meta.url)}';
    process.stdout.write((await installShims()).variables.PATH, () => process.kill(process.pid, 'SIGKILL'));`;
  const { stdout } = spawnSync(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', program]);
  const [folder = ''] = String(stdout).split(delimiter);

  expect(folder).toContain('pitchpole-path-');
  await expect.poll(() => existsSync(folder), { timeout: 20_000 }).toBe(false);
});

test('a login shell, whose profile replaces the PATH, still finds the scripts first', async () => {
  const { variables, folder, close } = await installShims(async () => ({ kind: 'print', output: '' }));
  const { stdout } = spawnSync('bash', ['-lc', 'printf "\\n%s" "$PATH"'], { env: { ...variables, HOME: folder } });
  await close();
  expect(String(stdout)).toContain(`\n${folder}${delimiter}`);
});
