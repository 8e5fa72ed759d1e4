import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { holds } from './test.ts';

// The first test loads the CLI and all targets.
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-in-test-'));
const config = join(folder, 'pitchpole.config.ts');
writeFileSync(config, 'export default { workers: 0, seeds: 1, seed: 1 };');
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const out = join(folder, 'runs');

test('resolves if the pattern passes', () => holds('lock/double-grant', { config, settings: { out } }));

test('rejects with the failure, the report and the replay command', async () => {
  // The run ends before the first fault, so the flaw is not reproduced.
  const settings = { out, seeds: 1, duration: '500ms', variant: 'both' };
  const failing = holds('consensus/unsynced-log', { config, settings });
  await expect(failing).rejects.toThrow(
    /^consensus\/unsynced-log: .+\nreport {2}\/.+consensus-unsynced-log\.html\nreplay {2}npx pitchpole replay consensus\/unsynced-log --config .+/,
  );
});

test('rejects an unknown name with a suggestion', () =>
  expect(holds('consensus/split-brian', { config })).rejects.toThrow('Did you mean `consensus/split-brain`?'));
