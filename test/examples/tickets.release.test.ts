/** The NestJS example runs unchanged in the simulator. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { root, run } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-tickets-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

beforeAll(() => {
  const filter = (path: string): boolean => !/\/(node_modules|dist|\.pitchpole)$/.test(path);
  cpSync(join(root, 'examples/tickets'), folder, { recursive: true, filter });
  const cwd = join(folder, 'app');
  execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--loglevel=error'], { cwd });
  execFileSync('npm', ['run', 'build'], { cwd });
});

it('passes every default test', async () => {
  const { code, out, err } = await run(['run', '--fail-on', 'unknown'], folder, { BUG: 'none' });
  expect(code, out + err).toBe(0);
});

it('with BUG=no-sweep passes without faults', async () => {
  const { code, out, err } = await run(['run', 'tickets/none', '--fail-on', 'unknown'], folder, { BUG: 'no-sweep' });
  expect(code, out + err).toBe(0);
});

it('with BUG=no-sweep loses a ticket if services are killed', async () => {
  const { code, out, err } = await run(['run', 'tickets/kill'], folder, { BUG: 'no-sweep' });
  expect([code, out], err).toEqual([1, expect.stringMatching(/Lost effect: book-\d+/)]);
});
