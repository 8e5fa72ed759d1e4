import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { isWritten, putBackPart, rememberWritten } from './torn-write.ts';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

/** A data folder with an old file and a newer one, `log`. */
function create(log: string): string {
  const place = mkdtempSync(join(tmpdir(), 'pitchpole-torn-'));
  folders.push(place);
  mkdirSync(join(place, 'base'));
  writeFileSync(join(place, 'base', 'table'), 'old');
  utimesSync(join(place, 'base', 'table'), 1, 1);
  writeFileSync(join(place, 'log'), log);
  return place;
}

it('of what the disk has lost a first part comes back, and what it has kept stays as it was', () => {
  const lengths = new Set<number>();
  for (let round = 0; round < 60; round++) {
    const place = create('synced, and lost');
    const written = rememberWritten(place);
    truncateSync(join(place, 'log'), 6);
    const { took, how } = putBackPart(place, written);
    const left = readFileSync(join(place, 'log'), 'utf8');
    expect([took, how]).toEqual([true, `of a write to log ${left.length - 6} of 10 bytes are there`]);
    expect('synced, and lost'.startsWith(left)).toBe(true);
    lengths.add(left.length);
  }
  expect(Math.min(...lengths)).toBeGreaterThan(6);
  expect(Math.max(...lengths)).toBeLessThan(16);
  expect(lengths.size).toBeGreaterThan(3);
});

it('an overwrite is torn between its first and its last byte that were lost', () => {
  const place = create('head NEWNEW tail');
  const written = rememberWritten(place);
  writeFileSync(join(place, 'log'), 'head oldold tail');
  expect(putBackPart(place, written).took).toBe(true);
  expect(readFileSync(join(place, 'log'), 'utf8')).toMatch(/^head (Nldold|NEdold|NEWold|NEWNld|NEWNEd) tail$/);
});

it('a folder in which somebody writes is told from a quiet one', async () => {
  const place = create('');
  expect(await isWritten(place, 50)).toBe(false);
  const written = isWritten(place, 5000);
  writeFileSync(join(place, 'log'), 'more');
  utimesSync(join(place, 'log'), 4e9, 4e9);
  expect(await written).toBe(true);
});

it('where the disk has kept everything nothing is torn, and that is no proof', () => {
  const place = create('all of it synced');
  const { took, how } = putBackPart(place, rememberWritten(place));
  expect([took, how]).toEqual([false, 'all that it had written was synced, and nothing could be torn']);
  expect(readFileSync(join(place, 'log'), 'utf8')).toBe('all of it synced');
});
