import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root, run } from '../testing/program.ts';

it('the tutorial shows the config file that `pitchpole new` creates', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-docs-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  await run(['new', 'store'], folder);
  const page = readFileSync(join(root, 'docs/guides/test-with-a-workload.md'), 'utf8');
  expect(page).toContain(readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8'));
});
