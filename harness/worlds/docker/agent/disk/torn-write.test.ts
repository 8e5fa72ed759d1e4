import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { restorePrefix, snapshotRecentFiles, waitForWrite } from './torn-write.ts';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

/** A data folder with an old file and a newer one, `log`. */
function create(log: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-torn-'));
  folders.push(folder);
  mkdirSync(join(folder, 'base'));
  writeFileSync(join(folder, 'base', 'table'), 'old');
  utimesSync(join(folder, 'base', 'table'), 1, 1);
  writeFileSync(join(folder, 'log'), log);
  return folder;
}

it('restores a prefix of the lost data and leaves synced data unchanged', () => {
  const lengths = new Set<number>();
  for (let round = 0; round < 60; round++) {
    const folder = create('synced, and lost');
    const written = snapshotRecentFiles(folder);
    truncateSync(join(folder, 'log'), 6);
    const { took, how } = restorePrefix(folder, written);
    const left = readFileSync(join(folder, 'log'), 'utf8');
    expect([took, how]).toEqual([true, `torn write to log: ${left.length - 6} of 10 bytes kept`]);
    expect('synced, and lost'.startsWith(left)).toBe(true);
    lengths.add(left.length);
  }
  expect(Math.min(...lengths)).toBeGreaterThan(6);
  expect(Math.max(...lengths)).toBeLessThan(16);
  expect(lengths.size).toBeGreaterThan(3);
});

it('tears an overwrite between the first and last lost byte', () => {
  const folder = create('head NEWNEW tail');
  const written = snapshotRecentFiles(folder);
  writeFileSync(join(folder, 'log'), 'head oldold tail');
  expect(restorePrefix(folder, written).took).toBe(true);
  expect(readFileSync(join(folder, 'log'), 'utf8')).toMatch(/^head (Nldold|NEdold|NEWold|NEWNld|NEWNEd) tail$/);
});

it('detects whether a folder is being written to', async () => {
  const folder = create('');
  expect(await waitForWrite(folder, 50)).toBe(false);
  const written = waitForWrite(folder, 5000);
  writeFileSync(join(folder, 'log'), 'more');
  utimesSync(join(folder, 'log'), 4e9, 4e9);
  expect(await written).toBe(true);
});

it('reports no effect if the disk kept everything', () => {
  const folder = create('all of it synced');
  const { took, how } = restorePrefix(folder, snapshotRecentFiles(folder));
  expect([took, how]).toEqual([false, 'all its writes were synced, so nothing could be torn']);
  expect(readFileSync(join(folder, 'log'), 'utf8')).toBe('all of it synced');
});
