/**
 * Compares a bare `pitchpole run` with the baseline release: time, disk space and the flaws that it reproduces.
 *
 * Usage: `npm run bench:first-run [-- --seed <seed>] [--rounds <count>] [--baseline <folder>]`
 *
 * The two versions take turns, each in an empty folder and with the same base seed, which is random by default. Wall time is
 * meaningful only on an otherwise idle machine. The exit code is 1 if a goal is missed.
 */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { SuiteResult } from '../harness/core/model/finding.ts';
import { libraries } from '../targets/libraries/index.ts';
import { baselineCli, baselineCommit, currentCli } from './baseline.ts';
import { printTable, sum } from './checkers/table.ts';

const maxTimeRatio = 0.35;
const maxBytes = 30e6;

interface Measurement {
  readonly wallSeconds: number;
  readonly cpuSeconds: number;
  readonly bytes: number;
  readonly runs: number;
  /** The flaws of the mechanisms and compositions, as `pattern flaw`. Controls have no buggy variant and do not count. */
  readonly flaws: readonly string[];
  readonly reproduced: readonly string[];
}

/** Preloaded into the command. It reports the CPU time of all threads on file descriptor 3. */
const reportCpu = `
import { writeSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
if (isMainThread) process.on('exit', () => writeSync(3, JSON.stringify(process.cpuUsage())));`;

function measure(cli: string, seed: string): Measurement {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-first-run-'));
  try {
    const preload = `data:text/javascript,${encodeURIComponent(reportCpu)}`;
    const startedAt = performance.now();
    const { output, stderr } = spawnSync(process.execPath, ['--import', preload, cli, 'run', '--seed', seed], {
      cwd: folder,
      env: Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('PITCHPOLE_'))),
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      encoding: 'utf8',
    });
    const wallSeconds = (performance.now() - startedAt) / 1000;
    const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
    const resultFile = paths.find((path) => path.endsWith('result.json'));
    if (resultFile === undefined) throw new Error(`${cli} stored no result:\n${stderr}`);
    const { user, system } = JSON.parse(output[3] ?? '') as NodeJS.CpuUsage;
    const bytes = sum(paths.map((path) => statSync(path).size));
    const result = JSON.parse(readFileSync(resultFile, 'utf8')) as SuiteResult;
    return { wallSeconds, cpuSeconds: (user + system) / 1e6, bytes, ...outcomesOf(result) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function outcomesOf({ findings }: SuiteResult): Pick<Measurement, 'runs' | 'flaws' | 'reproduced'> {
  const libraryNames: readonly string[] = Object.values(libraries).map(({ name }) => name);
  const flaws = findings
    .filter(({ target }) => !libraryNames.includes(target))
    .flatMap(({ pattern, flaws }) => flaws.map((found) => ({ ...found, name: `${pattern.id} ${found.flaw.name}` })))
    .filter(({ flawedTried }) => flawedTried > 0);
  return {
    runs: sum(findings.flatMap((finding) => finding.flaws.map((flaw) => flaw.flawedTried + flaw.fixedTried))),
    flaws: flaws.map(({ name }) => name),
    reproduced: flaws.filter(({ status }) => status === 'reproduced').map(({ name }) => name),
  };
}

/** Prints both measurements and returns the goals that were missed. */
function compare(before: Measurement, now: Measurement): string[] {
  const row = (title: string, of: (measurement: Measurement) => number, digits: number): string[] => [
    title,
    of(before).toFixed(digits),
    of(now).toFixed(digits),
    (of(now) / of(before)).toFixed(2),
  ];
  printTable(
    ['', baselineCommit, 'now', 'ratio'],
    [
      row('wall time (s)', ({ wallSeconds }) => wallSeconds, 1),
      row('CPU time (s)', ({ cpuSeconds }) => cpuSeconds, 1),
      row('left on disk (MB)', ({ bytes }) => bytes / 1e6, 1),
      row('runs', ({ runs }) => runs, 0),
      row('flaws tested', ({ flaws }) => flaws.length, 0),
      row('flaws reproduced', ({ reproduced }) => reproduced.length, 0),
    ],
  );
  const missing = [...new Set([...before.flaws, ...now.flaws])].filter((name) => !now.reproduced.includes(name));
  return [
    ...(now.wallSeconds > maxTimeRatio * before.wallSeconds ? [`the wall time ratio is over ${maxTimeRatio}`] : []),
    ...(now.bytes >= maxBytes ? [`${maxBytes / 1e6} MB or more is left on disk`] : []),
    ...missing.map((name) => `${name} was not reproduced`),
  ];
}

const { values } = parseArgs({
  options: { seed: { type: 'string' }, rounds: { type: 'string', default: '1' }, baseline: { type: 'string' } },
});
const rounds = Number(values.rounds);
if (!Number.isInteger(rounds) || rounds < 1) throw new Error(`--rounds must be 1 or more, not ${values.rounds}.`);
const clis = { now: currentCli(), before: baselineCli() };
for (let round = 0; round < rounds; round++) {
  const seed = values.seed ?? String(randomInt(2 ** 32));
  console.log(`Seed ${seed}, load average ${(loadavg()[0] ?? 0).toFixed(1)} on ${availableParallelism()} cores.`);
  console.log(`Running ${baselineCommit}, which takes a few minutes...`);
  const before = measure(clis.before, seed);
  console.log('Running this checkout...\n');
  const missed = compare(before, measure(clis.now, seed));
  console.log(missed.length === 0 ? '\nAll goals are met.\n' : `\nMissed: ${missed.join('; ')}.\n`);
  if (missed.length > 0) process.exitCode = 1;
}
