import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { holds } from './in-test.ts';

// The first one loads all that there is.
vi.setConfig({ testTimeout: 120_000 });

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-in-test-'));
const config = join(folder, 'pitchpole.config.ts');
writeFileSync(config, 'export default { workers: 0, seeds: 1, seed: 1 };');
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const out = join(folder, 'runs');

test('one line is a test that passes when all is as expected', () =>
  holds('lock/double-grant', { config, settings: { out } }));

test('one that fails says what happened, where the report is, and how to see it again', async () => {
  // It is over before the first fault would hit, and so nothing can go wrong.
  const settings = { out, seeds: 1, duration: '500ms', variant: 'both' };
  const failing = holds('consensus/unsynced-log', { config, settings });
  await expect(failing).rejects.toThrow(
    /^consensus\/unsynced-log: .+\nreport {2}\/.+consensus-unsynced-log\.html\nreplay {2}npx pitchpole replay consensus\/unsynced-log --config .+/,
  );
});

test('a name that nothing has is no failure of the system', () =>
  expect(holds('consensus/split-brian', { config })).rejects.toThrow('Did you mean `consensus/split-brain`?'));
