import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import type { Piece } from './pieces.ts';
import { conclusionOf, formatReport } from './report.ts';
import { readResult } from './results.ts';
import { type RunOptions, runPieces } from './run.ts';

const piece = (name: string, programs: readonly string[]): Piece => ({
  name,
  commands: programs.map((program) => ['-e', program]),
  estimate: 1,
  needs: [],
});

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-pieces-'));
  return () => rmSync(folder, { recursive: true });
});

async function run(pieces: readonly Piece[], options: Partial<RunOptions> = {}) {
  const interrupt = new AbortController().signal;
  const defaults = { commit: 'old', resume: false, grace: 50, setupOf: () => [], timeoutOf: () => 20_000 };
  await runPieces(pieces, { folder, interrupt, ...defaults, ...options });
  return pieces.map((each) => readResult(folder, each));
}

it('continues after a failure, and reports it with its command and log', async () => {
  const pieces = [
    piece('group/bad', ['process.exit(3)', 'console.log(6 * 7)']),
    piece('unavailable', ['process.exit(75)', 'process.exit(1)']),
    piece('good', ['0']),
  ];
  expect(await run(pieces)).toMatchObject([{ status: 'failed' }, { status: 'skipped' }, { status: 'passed' }]);
  const log = join(folder, 'group_bad.log');
  expect(readFileSync(log, 'utf8')).toMatch(/^42$/m);
  const text = formatReport(pieces, { suite: 'soak', seed: 7, folder, commit: 'old' });
  expect(text).toContain('# test:soak on old: failed');
  expect(text).toContain(`\`npm run test:soak -- group/bad --seed 7\`, log in \`${log}\``);
});

it('a skipped piece makes the result incomplete', async () => {
  const pieces = [piece('good', ['0']), piece('unavailable', ['process.exit(75)'])];
  await run(pieces);
  expect(conclusionOf(pieces, folder)).toBe('incomplete');
});

it('a piece that hangs fails, and the next one runs', async () => {
  const timeoutOf = ({ name }: Piece): number => (name === 'hangs' ? 50 : 20_000);
  const results = await run([piece('hangs', ['setInterval(() => {}, 1000)']), piece('good', ['0'])], { timeoutOf });
  expect(results).toMatchObject([{ status: 'failed', reason: 'timed out' }, { status: 'passed' }]);
});

it('resumes with what has not passed, and counts the passes of other commits', async () => {
  await run([piece('good', ['0']), piece('fixed', ['process.exit(1)'])]);
  const pieces = ['good', 'fixed', 'left'].map((name) => piece(name, ['0']));
  const results = await run(pieces, { resume: true, commit: 'new' });
  expect(results.map((result) => result?.commit)).toEqual(['old', 'new', 'new']);
  expect(formatReport(pieces, { suite: 'release', folder, commit: 'new' })).toContain('3 passed (1 of them on another');
});

it('after a failed build, nothing runs and no earlier pass counts', async () => {
  const pieces = [piece('good', ['0'])];
  await run(pieces);
  expect(conclusionOf(pieces, folder)).toBe('passed');
  await run(pieces, { setupOf: () => [piece('build', ['process.exit(1)'])] });
  expect(conclusionOf(pieces, folder)).toBe('incomplete');
});

it('an interrupt ends the whole process group even if it ignores SIGTERM, and removes its temporary files', async () => {
  const stubborn = `
    process.on('SIGTERM', () => {});
    child_process.spawn('sh', ['-c', 'trap "" TERM; echo "ready $$ $TMPDIR"; exec sleep 60'], { stdio: 'inherit' });`;
  const interrupt = new AbortController();
  let log = '';
  const running = run([piece('stubborn', [stubborn]), piece('next', ['0'])], {
    interrupt: interrupt.signal,
    onStart(_, file) {
      log = file;
    },
  });
  const ready = () => /^ready (\d+) (.+)$/m.exec(readFileSync(log, 'utf8'));
  await expect.poll(ready).not.toBeNull();
  const [, pid, temporary = ''] = ready() ?? [];
  expect(existsSync(temporary)).toBe(true);
  interrupt.abort();
  expect(await running).toEqual([undefined, undefined]);
  expect(existsSync(temporary)).toBe(false);
  // In a container without an init process, a killed orphan stays a zombie.
  const state = () => spawnSync('ps', ['-o', 'state=', '-p', String(pid)], { encoding: 'utf8' }).stdout.trim();
  await expect.poll(state).toMatch(/^Z?$/);
});
