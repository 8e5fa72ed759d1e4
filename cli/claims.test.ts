import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { typeIn } from './testing/type.ts';

// The first one loads all that there is.
vi.setConfig({ testTimeout: 120_000 });

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-claims-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the command that a row names repeats its measurement, and a page is written where one is asked for', async () => {
  const first = await typeIn(folder, ['claims', 'sampling/recovery', '--json']);
  const [{ status, because, command }] = JSON.parse(first.out) as [Record<'status' | 'because' | 'command', string>];
  expect([first.code, status, readdirSync(folder)]).toEqual([0, 'refuted', []]);
  const again = await typeIn(folder, [...command.split(' ').slice(2), '-o', 'page.html']);
  expect(again.out).toContain(because);
  expect(readFileSync(join(folder, 'page.html'), 'utf8')).toContain(command);
});

test.each([
  [['nothing'], 3, 'No claim has an id'],
  [['--with', 'nowhere'], 64, 'holds no run'],
  [['-o', '.'], 64, 'cannot be written'],
])('%j is refused', async (words, code, text) => {
  expect(await typeIn(folder, ['claims', ...words])).toEqual({ code, out: '', err: expect.stringContaining(text) });
});
