import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../testing/program.ts';

test('finds on containers what it finds in the simulator', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-docker-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { code, out, err } = await run(['run', 'consensus/unsynced-log', '-w', 'docker', '--seed', '1'], folder);
  expect(out + err).toMatch(/✓ consensus\/unsynced-log +PASS \(reproduced\)/);
  expect(out.trimEnd().split('\n').at(-1)).toMatch(/^report {2}.+index\.html$/);
  expect(code).toBe(0);
});
