/**
 * Measures `pitchpole check` as a whole process, side by side with an earlier release: start-up, CPU time, peak memory and growth.
 *
 *     npm run build && npx tsx bench/check.ts [--operations 1000000] [--only list-append] [--limit 120] [--baseline <folder>]
 *
 * `--only` selects the cases whose name contains the text. `--limit` stops a process after that many seconds of CPU time, because
 * the earlier release needs hours for some invalid histories. It needs GNU time, which includes the child processes.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { baselineCli, baselineCommit, currentCli } from './baseline.ts';
import { type Case, formats, workloads, writeCase } from './check/histories.ts';

const { values } = parseArgs({
  options: {
    operations: { type: 'string', default: '1000000' },
    only: { type: 'string', default: '' },
    limit: { type: 'string', default: '120' },
    baseline: { type: 'string' },
  },
});
const operations = Number(values.operations);
const [baseline, current] = [baselineCli(), currentCli()];
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
const file = join(folder, 'history');
const goals = { startUp: 2.5, ratio: 1 / 3, megabytes: 1000, growth: 12 };

/** Runs `node` and returns the first word of its output, its CPU seconds and the peak memory of its largest process. */
function measure(args: readonly string[], times = 1) {
  const report = join(folder, 'time');
  const script = `ulimit -c 0; ulimit -t ${Number(values.limit)}; for i in $(seq ${times}); do "$@"; done`;
  const timed = ['-f', '%U %S %M', '-o', report, 'sh', '-c', script, 'sh', process.execPath, ...args];
  const { stdout, error } = spawnSync('/usr/bin/time', timed, { cwd: folder, encoding: 'utf8' });
  if (error) throw new Error('GNU time is missing. Install it as /usr/bin/time.', { cause: error });
  const last = readFileSync(report, 'utf8').trim().split('\n').at(-1) ?? '';
  const [user = 0, system = 0, kibibytes = 0] = last.split(' ').map(Number);
  return { verdict: stdout.split(' ')[0] ?? '', seconds: (user + system) / times, megabytes: (kibibytes * 1024) / 1e6 };
}

function mark(isMet: boolean): string {
  if (!isMet) process.exitCode = 1;
  return isMet ? '' : ' (missed)';
}

function startUp(): void {
  writeCase(file, { workload: 'register', format: 'edn', isValid: true, operations: 3 });
  const bare = measure(['-e', '0'], 10).seconds;
  const [before, after] = [baseline, current].map((cli) => measure([cli, 'check', file], 10).seconds / bare);
  const isMet = (after ?? Infinity) <= goals.startUp;
  console.log(
    `start-up: ${after?.toFixed(2)} times \`node -e 0\`${mark(isMet)}; ${baselineCommit}: ${before?.toFixed(2)}`,
  );
}

function compare(name: string, given: Case): void {
  writeCase(file, { ...given, operations: operations / 10 });
  const tenth = measure([current, 'check', file]);
  writeCase(file, given);
  const [after, before] = [measure([current, 'check', file]), measure([baseline, 'check', file])];
  const [ratio, growth] = [after.seconds / before.seconds, after.seconds / tenth.seconds];
  const wasStopped = before.seconds >= Number(values.limit);
  // A set that only misses an element in one read passes Jepsen's weaker checker, which makes the verdict unknown.
  const byConstruction = given.isValid ? ['valid'] : ['invalid', 'unknown'];
  const expected = before.verdict === 'valid' || before.verdict === 'invalid' ? [before.verdict] : byConstruction;
  const cells = [
    `${name}: ${after.verdict}${mark(expected.includes(after.verdict))}`,
    `${after.seconds.toFixed(1)} s`,
    `${wasStopped ? 'under ' : ''}${ratio.toFixed(2)} of ${before.seconds.toFixed(1)} s${mark(ratio <= goals.ratio)}`,
    `${after.megabytes.toFixed(0)} MB instead of ${before.megabytes.toFixed(0)}${mark(after.megabytes < goals.megabytes)}`,
    `${growth.toFixed(1)} times the time of a tenth${mark(growth <= goals.growth)}`,
  ];
  console.log(cells.join(', '));
}

try {
  if ('start-up'.includes(values.only)) startUp();
  for (const workload of workloads) {
    for (const format of formats) {
      for (const isValid of [true, false]) {
        const name = `${workload}/${format}/${isValid ? 'valid' : 'invalid'}`;
        if (name.includes(values.only)) compare(name, { workload, format, isValid, operations });
      }
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
