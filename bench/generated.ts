/**
 * The leader changes a minute of `generated` on three members of etcd, and how the controller's memory and CPU time grow with the
 * duration. The goals are twice the leader changes of 0.10.0, and for ten times the duration at most three times the memory and ten
 * times the CPU time. It needs Docker and go.
 *
 * `--transactions` takes PostgreSQL at SERIALIZABLE instead. The goals are then ten times the memory and twelve times the CPU time.
 *
 *   npm run bench -- generated [--minutes 1] [--against BUILT_CLONE_OF_0.10.0 | --transactions]
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { takeoversOf } from '../checkers/coordination/leadership.ts';
import { seconds } from '../harness/core/model/define.ts';
import { assert } from '../harness/core/util/errors.ts';
import { readHistory } from '../harness/histories/store.ts';
import { provideImages } from '../test/examples/images.ts';
import { root } from '../test/testing/program.ts';

interface Figures {
  readonly changesPerMinute: number;
  readonly mebibytes: number;
  readonly cpuSeconds: number;
}

const writeUsage = `data:text/javascript,import { writeFileSync } from 'node:fs';
  process.on('exit', () => writeFileSync('usage.json', JSON.stringify(process.resourceUsage())));`;

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '1' },
    against: { type: 'string' },
    transactions: { type: 'boolean' },
  },
});
if (values.transactions && values.against !== undefined)
  throw new Error('Give `--against` or `--transactions`, not both.');
const test = values.transactions ? 'db/generated' : 'kv/generated';
const minutes = Number(values.minutes);
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
const example = join(folder, 'example');

await provideImages([values.transactions ? 'postgres:15' : 'node:lts-slim'], console.log);
cpSync(join(root, values.transactions ? 'bench/transactions' : 'examples/etcd'), example, { recursive: true });
if (!values.transactions) execFileSync('sh', ['build.sh', '3.5.36'], { cwd: example, stdio: 'pipe' });
const short = measure(root, minutes);
const long = measure(root, 10 * minutes);
console.log(
  `Ten times the duration: ${ratio('mebibytes', short)} the memory, ${ratio('cpuSeconds', short)} the CPU time.`,
);
if (values.against !== undefined) {
  const baseline = measure(resolve(values.against), 3 * minutes);
  console.log(`Leader changes: ${ratio('changesPerMinute', baseline)} those of the baseline.`);
}
// The results of a run that failed stay.
rmSync(folder, { recursive: true });

function ratio(figure: keyof Figures, other: Figures): string {
  return `${(long[figure] / other[figure]).toFixed(1)} times`;
}

function measure(clone: string, length: number): Figures {
  const project = mkdtempSync(join(folder, 'run-'));
  cpSync(example, project, { recursive: true });
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(clone, join(project, 'node_modules/pitchpole'));
  const command = ['run', test, '--seed', '1', '--duration', `${length}m`, '--results', 'results'];
  const words = ['--import', writeUsage, join(clone, 'dist/cli/main.js'), ...command];
  execFileSync(process.execPath, words, { cwd: project, stdio: 'inherit' });

  const usage: NodeJS.ResourceUsage = JSON.parse(readFileSync(join(project, 'usage.json'), 'utf8'));
  const file = readdirSync(join(project, 'results')).find((name) => name.endsWith('.jsonl'));
  assert(file !== undefined, 'a run on containers stores its history');
  const { history } = readHistory(join(project, 'results', file));
  const changesPerMinute = takeoversOf(history).length / (history.endedAt / seconds(60));
  const mebibytes = usage.maxRSS / 1024;
  const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
  console.log(
    `${clone}, ${length} min: ${changesPerMinute.toFixed(1)} leader changes a minute, ${mebibytes.toFixed(0)} MiB, ${cpuSeconds.toFixed(0)} s of CPU time`,
  );
  return { changesPerMinute, mebibytes, cpuSeconds };
}
