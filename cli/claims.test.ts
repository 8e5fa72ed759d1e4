import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runCli } from './testing/run-cli.ts';

// The first test loads the whole catalogue.
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-claims-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the printed command repeats the measurement, and a filtered run writes a page only with --output', async () => {
  const first = await runCli(folder, ['claims', 'shadow/risk', '--json']);
  const [{ status, because, command }] = JSON.parse(first.out) as [Record<'status' | 'because' | 'command', string>];
  expect([first.code, status, readdirSync(folder)]).toEqual([0, 'refuted', []]);
  const again = await runCli(folder, [...command.split(' ').slice(2), '-o', 'page.html']);
  expect(again.out).toContain(because);
  expect(readFileSync(join(folder, 'page.html'), 'utf8')).toContain(command);
});

test.each([
  [['nothing'], 3, 'No claim ID starts with'],
  [['--with', 'nowhere'], 64, 'holds no run'],
  [['-o', '.'], 64, 'Cannot write'],
])('%j is refused', async (args, code, text) => {
  expect(await runCli(folder, ['claims', ...args])).toEqual({ code, out: '', err: expect.stringContaining(text) });
});
