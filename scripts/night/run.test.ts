import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readOptions } from './options.ts';
import { createReport, formatReport } from './report.ts';
import { type Outcome, type RunOptions, runPieces } from './run.ts';
import type { Piece } from './stages.ts';

const piece = (name: string, programs: readonly string[], options: Partial<Piece> = {}): Piece => ({
  name,
  commands: programs.map((program) => ['-e', program]),
  estimate: 1,
  schedule: 'rotating',
  needs: [],
  ...options,
});

const endless = 'setInterval(() => {}, 1000)';

function run(pieces: readonly Piece[], options: Partial<RunOptions> = {}): Promise<Outcome[]> {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-night-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const interrupt = new AbortController().signal;
  const deadline = Number.POSITIVE_INFINITY;
  return runPieces(pieces, { folder, deadline, grace: 50, timeoutOf: () => 20_000, interrupt, ...options });
}

const statusesOf = (outcomes: readonly Outcome[]): string[] => outcomes.map(({ status }) => status);

function reportOf(outcomes: readonly Outcome[], wasInterrupted = false) {
  const plan = { nights: 2, tonight: [], others: [{ piece: piece('later', []), inNights: 1, shard: 1 }] };
  return createReport(plan, readOptions(['--date', '2027-01-31']), outcomes, { took: 61_000, wasInterrupted });
}

it('continues after a failure, and reports it with its command and log', async () => {
  const outcomes = await run([
    piece('stage/bad', ['process.exit(3)', 'console.log(6 * 7)']),
    piece('unavailable', ['process.exit(75)']),
    piece('good', ['0']),
  ]);
  expect(statusesOf(outcomes)).toEqual(['failed', 'skipped', 'passed']);
  const log = outcomes[0]?.log ?? '';
  expect(readFileSync(log, 'utf8')).toMatch(/^42$/m);
  const text = formatReport(reportOf(outcomes));
  expect(text).toMatch(/^# Nightly suite, 2027-01-31: failed$/m);
  expect(text).toContain(`\`npm run test:night -- stage/bad --date 2027-01-31\`\n  - Log: \`${log}\``);
  expect(text).toContain('- 2027-02-01: later');
  expect(text).toContain('1 passed, 1 failed, 1 skipped, 0 postponed in 0:01:01 of 2:00:00.');
});

it('a piece that hangs fails, and the next one runs', async () => {
  const timeoutOf = ({ name }: Piece): number => (name === 'hangs' ? 50 : 20_000);
  const outcomes = await run([piece('hangs', [endless]), piece('good', ['0'])], { timeoutOf });
  expect(outcomes).toMatchObject([{ status: 'failed', reason: 'timed out' }, { status: 'passed' }]);
});

it('the end of the budget postpones a rotating piece, and fails one that is due every night', async () => {
  const pieces = [
    piece('too-long', ['0'], { estimate: 60_000 }),
    piece('late', [endless]),
    piece('due', [endless], { schedule: 'always' }),
  ];
  const outcomes = await run(pieces, { deadline: performance.now() + 300 });
  expect(statusesOf(outcomes)).toEqual(['postponed', 'postponed', 'failed']);
  expect(outcomes[0]?.log).toBeUndefined();
  expect(reportOf(outcomes.slice(0, 2)).result).toBe('incomplete');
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
  const outcomes = await running;
  expect(statusesOf(outcomes)).toEqual(['postponed', 'postponed']);
  expect(reportOf(outcomes, true).result).toBe('incomplete');
  expect(existsSync(temporary)).toBe(false);
  // In a container without an init process, a killed orphan stays a zombie.
  const state = () => spawnSync('ps', ['-o', 'state=', '-p', String(pid)], { encoding: 'utf8' }).stdout.trim();
  await expect.poll(state).toMatch(/^Z?$/);
});
