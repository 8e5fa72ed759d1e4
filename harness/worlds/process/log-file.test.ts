import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { maxLogLine } from '../../core/util/lines.ts';
import { maskLog, openLog } from './log-file.ts';

test('a followed log and a stored one have no secret and no long line', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
    vi.unstubAllEnvs();
  });
  vi.stubEnv('DB_PW', 'made-up-value');
  const file = join(folder, 'n0.log');
  writeFileSync(file, `with made-up-value\n${'é'.repeat(100_000)}\nlast`);
  const followed: string[] = [];
  const reader = openLog(file, (lines) => followed.push(...lines));
  maskLog(file);
  reader.close();
  expect(followed).toEqual(['with ***', `${'é'.repeat(maxLogLine)}… (100,000 characters in all)`, 'last']);
  expect(readFileSync(file, 'utf8')).toBe(`${followed.join('\n')}\n`);
});
