/**
 * Three members of etcd as Linux programs in the simulator: simulated seconds per CPU second, the gain from a second worker and
 * from a second command, and the memory for ten times the seeds. The goals are 1.7 times the runs in both cases, and at most
 * 1.5 times the memory. It needs go, GNU time and two idle cores.
 *
 *   npm run bench -- linux [speed] [cores] [memory] [--against BUILT_CLONE]
 */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { assert } from '../harness/core/util/errors.ts';
import { readHistory } from '../harness/histories/store.ts';
import { root } from '../test/testing/program.ts';

interface Usage {
  readonly wallSeconds: number;
  readonly cpuSeconds: number;
  readonly mebibytes: number;
  readonly output: string;
}

const { values, positionals } = parseArgs({ options: { against: { type: 'string' } }, allowPositionals: true });
const parts: Readonly<Record<string, () => Promise<void>>> = { speed, cores, memory };
const unknown = positionals.find((name) => !Object.hasOwn(parts, name));
assert(unknown === undefined, `there is no part \`${unknown}\``);

const example = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
try {
  cpSync(join(root, 'examples/etcd'), example, { recursive: true });
  await execa('sh', ['build.sh', '3.5.36'], { cwd: example });
  // The first run compiles the kernel.
  await runSeeds(1, 1);
  for (const name of positionals.length === 0 ? Object.keys(parts) : positionals) await parts[name]?.();
} finally {
  rmSync(example, { recursive: true });
}

async function speed(): Promise<void> {
  const own = await speedOf(root);
  if (values.against !== undefined)
    console.log(`Speed: ${times(own / (await speedOf(resolve(values.against))))} the baseline's.`);
}

async function speedOf(checkout: string): Promise<number> {
  const total = { simulated: 0, cpu: 0, operations: 0 };
  for (const seed of ['1', '2']) {
    const { cpuSeconds, output } = await timed(checkout, [
      'replay',
      'kv/generated',
      '--seed',
      seed,
      '--duration',
      '1m',
      '--json',
    ]);
    const { history } = readHistory((JSON.parse(output) as { file: string }).file);
    total.simulated += history.endedAt / 1e9;
    total.operations += history.operations.length;
    total.cpu += cpuSeconds;
  }
  const { simulated, cpu, operations } = total;
  console.log(
    `${checkout}: ${(simulated / cpu).toFixed(2)} simulated seconds and ${Math.round(operations / cpu)} operations per CPU second.`,
  );
  return simulated / cpu;
}

async function cores(): Promise<void> {
  const seeds = 40;
  const { wallSeconds } = await runSeeds(seeds, 1);
  console.log(`One worker: ${seeds} runs in ${wallSeconds} s.`);
  const workers = await runSeeds(2 * seeds, 2);
  console.log(`Two workers: ${times((2 * wallSeconds) / workers.wallSeconds)} the runs per second.`);
  const commands = await Promise.all([runSeeds(seeds, 1), runSeeds(seeds, 1)]);
  const slower = Math.max(...commands.map((usage) => usage.wallSeconds));
  console.log(`Two commands: ${times((2 * wallSeconds) / slower)} the runs per second.`);
}

async function memory(): Promise<void> {
  const [few, many] = [await runSeeds(5, 1), await runSeeds(50, 1)];
  console.log(
    `Ten times the seeds: ${times(many.mebibytes / few.mebibytes)} the memory (${Math.round(many.mebibytes)} MiB).`,
  );
}

function runSeeds(seeds: number, workers: number): Promise<Usage> {
  return timed(root, [
    'run',
    '--scenario',
    'leader-dies',
    '--seed',
    '1',
    '--seeds',
    `${seeds}`,
    '--workers',
    `${workers}`,
  ]);
}

/** The CPU time includes the simulated programs. The memory is that of the largest process. */
async function timed(checkout: string, words: readonly string[]): Promise<Usage> {
  const out = mkdtempSync(join(example, 'out-'));
  const usage = `${out}.txt`;
  const command = [process.execPath, join(checkout, 'dist/cli/main.js'), ...words, '-w', 'sim', '--out', out];
  const env = { PITCHPOLE_EMPTY_ROOT: 'node:lts-slim' };
  const { stdout } = await execa('time', ['-f', '%e %U %S %M', '-o', usage, ...command], { cwd: example, env });
  const [wallSeconds = 0, user = 0, system = 0, kibibytes = 0] = readFileSync(usage, 'utf8').split(' ').map(Number);
  return { wallSeconds, cpuSeconds: user + system, mebibytes: kibibytes / 1024, output: stdout };
}

function times(ratio: number): string {
  return `${ratio.toFixed(2)} times`;
}
