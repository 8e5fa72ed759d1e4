/**
 * Measures `pitchpole check` as a whole process: start-up, CPU time, peak memory and growth.
 *
 * Usage: `npm run bench -- check [--operations 1000000] [--only list-append]`
 *
 * `--only` selects the cases whose name contains the text. It needs GNU time, which includes the child processes.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { type Case, formats, workloads, writeCase } from './check/histories.ts';

const { values } = parseArgs({
  options: {
    operations: { type: 'string', default: '1000000' },
    only: { type: 'string', default: '' },
  },
});
const operations = Number(values.operations);
const cli = resolve('dist/cli/main.js');
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
const file = join(folder, 'history');
const goals = { startUp: 2.5, megabytes: 1000, growth: 12 };

/** Runs `node` and returns the first word of its output, its CPU seconds and the peak memory of its largest process. */
function measure(args: readonly string[], times = 1) {
  const report = join(folder, 'time');
  const script = `for i in $(seq ${times}); do "$@"; done`;
  const timed = ['-f', '%U %S %M', '-o', report, 'sh', '-c', script, 'sh', process.execPath, ...args];
  const { stdout, error } = spawnSync('/usr/bin/time', timed, { cwd: folder, encoding: 'utf8' });
  if (error) throw new Error('GNU time is missing. Install it as /usr/bin/time.', { cause: error });
  const last = readFileSync(report, 'utf8').trim().split('\n').at(-1) ?? '';
  const [user = 0, system = 0, kibibytes = 0] = last.split(' ').map(Number);
  return { verdict: stdout.split(' ')[0] ?? '', seconds: (user + system) / times, megabytes: (kibibytes * 1024) / 1e6 };
}

const mark = (isMet: boolean): string => (isMet ? '' : ' (missed)');

function startUp(): void {
  writeCase(file, { workload: 'register', format: 'edn', isValid: true, operations: 3 });
  const ratio = measure([cli, 'check', file], 10).seconds / measure(['-e', '0'], 10).seconds;
  console.log(`start-up: ${ratio.toFixed(2)} times \`node -e 0\`${mark(ratio <= goals.startUp)}`);
}

function check(name: string, given: Case): void {
  writeCase(file, { ...given, operations: operations / 10 });
  const tenth = measure([cli, 'check', file]);
  writeCase(file, given);
  const { verdict, seconds, megabytes } = measure([cli, 'check', file]);
  const growth = seconds / tenth.seconds;
  // A set that only misses an element in one read passes Jepsen's weaker checker, which makes the verdict unknown.
  const isRight = given.isValid
    ? verdict === 'valid'
    : verdict === 'invalid' || (verdict === 'unknown' && given.workload === 'set');
  if (!isRight) process.exitCode = 1;
  const cells = [
    `${name}: ${verdict}${isRight ? '' : ' (WRONG)'}`,
    `${seconds.toFixed(1)} s`,
    `${megabytes.toFixed(0)} MB${mark(megabytes < goals.megabytes)}`,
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
        if (name.includes(values.only)) check(name, { workload, format, isValid, operations });
      }
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
