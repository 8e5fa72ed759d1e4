/** A single long run shows progress. Each run here would take far longer than the test, and is stopped at its first line. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { replaceIn } from '../../docs/guides/project.ts';
import { root, start } from '../../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-progress-'));
afterAll(() => rmSync(folder, { recursive: true }));
cpSync(join(root, 'test/compatibility/project'), folder, { recursive: true });
replaceIn(join(folder, 'journal.mjs'), '.slice(0, 300)', '');
writeFileSync(join(folder, 'tty.cjs'), 'Object.assign(process.stderr, { isTTY: true, columns: 200 });');
const onTerminal = { NODE_OPTIONS: '--require ./tty.cjs', TERM: 'xterm' };

test.each([
  ['run --seeds 1 --workers 0', false],
  ['run --seeds 1 --workers 1', false],
  ['run --seeds 1 --workers 0', true],
  ['run --seeds 1 --workers 1', true],
  ['replay --seed 1', false],
])('%s, on a terminal: %s', { timeout: 120_000 }, async (command, isLive) => {
  const words = `${command} journal/generated --duration 60m --config generated.config.ts`.split(' ');
  const { child, ended, waitForOutput } = start(words, folder, isLive ? onTerminal : {});
  onTestFinished(() => void child.kill('SIGKILL'));
  await waitForOutput('into the run');
  child.kill('SIGKILL');
  const { err } = await ended;
  expect(err).toMatch(/journal\/generated.*\d operations?, .* into the run/);
  expect(err.includes('0 of 1 run')).toBe(isLive);
});
