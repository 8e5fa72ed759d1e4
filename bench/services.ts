/**
 * Compares how many runs of the example shop finish in a minute in the simulator and on containers, with the same tests, load and
 * duration. Then runs many seeds in the simulator, which must all pass, and measures how resident memory grows.
 *
 * Usage: `npm run bench -- services [--only speed|memory] [--runs 500] [--duration 10s] [--rate 50]`. Build the shop's
 * images first (`npx tsx test/examples/build.ts shop`).
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { openProject, selectPatterns, testNamed } from '../controller/lookup.ts';
import { percentile } from '../harness/core/measure/latency.ts';
import type { SuiteResult } from '../harness/core/model/finding.ts';
import { runOnce } from '../harness/run/run.ts';
import { runConfigOf } from '../harness/run/run-config.ts';
import { installShop } from '../test/examples/installed.ts';
import { run } from '../test/testing/program.ts';

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    runs: { type: 'string', default: '500' },
    duration: { type: 'string', default: '10s' },
    rate: { type: 'string', default: '50' },
  },
});
/** Two tests, because containers run two at a time. */
const tests = ['shop/actions-kill', 'shop/actions-pause'] as const;
const seeds = { docker: 2, sim: 20 };
const goals = { speedUp: 20, growth: 0.25 };
const shop = installShop();

/** Includes the checkers and the simulator's repeated runs, but not the start of the command or its reports. */
async function runsPerMinute(world: keyof typeof seeds): Promise<number> {
  const out = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
  const load = ['--duration', options.duration, '--rate', options.rate, '--seeds', String(seeds[world])];
  console.error(`Running ${tests.length * seeds[world]} runs with -w ${world}`);
  const ended = await run(['run', ...tests, '-w', world, ...load, '--json', '--out', out], shop);
  rmSync(out, { recursive: true, force: true });
  if (ended.code !== 0) throw new Error(`The runs with -w ${world} did not pass:\n${ended.err}${ended.out}`);
  const { milliseconds } = JSON.parse(ended.out) as SuiteResult;
  return (tests.length * seeds[world] * 60_000) / milliseconds;
}

/** Gives each seed to the next of the shop's tests, on this thread. Returns the resident bytes after each run, and the passes. */
async function runSeeds(count: number): Promise<{ sizes: number[]; passed: number }> {
  const { registry } = await openProject(shop, undefined);

  const all = selectPatterns(registry, ['shop'], undefined);
  const sizes: number[] = [];
  let passed = 0;
  while (sizes.length < count) {
    for (const chosen of all.slice(0, count - sizes.length)) {
      const config = runConfigOf({ ...chosen, test: testNamed(chosen, undefined) }, 'sim', {
        rate: Number(options.rate),
      });
      const seed = sizes.length + 1;
      const { valid } = await runOnce({ ...config, seed, registries: registry });
      if (valid === 'valid') passed++;
      sizes.push(process.memoryUsage.rss());
      console.error(`Seed ${seed} of ${count}, ${chosen.pattern.id}: ${valid}, ${megabytes(sizes.at(-1) ?? 0)}`);
    }
  }
  return { sizes, passed };
}

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;
const table = new Table({ head: ['measurement', 'result', 'goal'] });

if (options.only !== 'memory') {
  const [docker, sim] = [await runsPerMinute('docker'), await runsPerMinute('sim')];
  table.push(
    ['runs a minute on containers', docker.toFixed(1), ''],
    ['runs a minute in the simulator', sim.toFixed(1), ''],
    ['ratio', (sim / docker).toFixed(1), `at least ${goals.speedUp}`],
  );
}
if (options.only !== 'speed') {
  const { sizes, passed } = await runSeeds(Number(options.runs));
  table.push(['seeds that passed', `${passed} of ${sizes.length}`, 'all']);
  const [early, late] = [Math.ceil(sizes.length / 10), sizes.length];
  // A single sample depends on when the garbage collector last ran.
  const medianUntil = (end: number): number => percentile(sizes.slice(Math.max(0, end - 10), end), 0.5) ?? 0;
  const growth = medianUntil(late) / medianUntil(early) - 1;
  table.push(...[early, late].map((end) => [`resident memory at run ${end}`, megabytes(medianUntil(end)), '']), [
    'growth',
    `${Math.round(100 * growth)}%`,
    `under ${100 * goals.growth}%`,
  ]);
  if (passed < sizes.length) process.exitCode = 1;
}
console.log(String(table));
