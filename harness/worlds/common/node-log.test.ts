import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createHeldLog, createNodeLog } from './node-log.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('keeps the latest lines, within its limit, in one file', () => {
  const path = join(folder, 'n1.log');
  const log = createNodeLog(path, 1000);
  for (let line = 0; line < 500; line++) log.write(`line ${line}`);
  log.close(String);
  log.write('too late');
  const text = readFileSync(path, 'utf8');
  expect(readdirSync(folder)).toEqual(['n1.log']);
  expect(text.length).toBeLessThan(1100);
  expect(text).toMatch(/^\(earlier lines were left out\)\nline \d+\n/);
  expect(text.endsWith('line 498\nline 499\n')).toBe(true);
});

it('keeps all of a short output', () => {
  const path = join(folder, 'n2.log');
  const log = createNodeLog(path, 1000);
  for (let line = 0; line < 70; line++) log.write(`line ${line}`);
  log.close(String);
  expect(readFileSync(path, 'utf8').split('\n')).toHaveLength(71);
});

it('writes a held log only when it is closed, and masked', () => {
  const path = join(folder, 'held.log');
  const log = createHeldLog(path, 1000);
  for (let line = 0; line < 500; line++) log.write(`ticket ${line}`);
  expect(readdirSync(folder)).not.toContain('held.log');
  log.close((line) => line.replace('ticket', '***'));
  expect(readFileSync(path, 'utf8')).toMatch(/^\(earlier lines were left out\)\n(\*{3} \d+\n)+\*{3} 499\n$/);
  rmSync(path);
});
