/**
 * Stress-tests consensus in the simulator. The reference must pass thousands of seeds under the `severe` preset, and each
 * flaw must be detected within 1,000 seeds of its own scenario. Exits with code 1 otherwise.
 *
 * Usage: `npm run bench -- consensus [--seeds 10000] [--from 0] [--tries 1000] [--workers 2] [--only reference|flaws]`
 *
 * Seeds are consecutive, so results are reproducible. After Ctrl-C, it prints the `--from` value with which to resume.
 */

import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { createPool, defaultWorkers } from '../controller/suite/workers/pool.ts';
import { formatCount } from '../harness/core/measure/format.ts';
import { seedText } from '../harness/core/util/random.ts';
import type { TestNames } from '../harness/run/registry.ts';
import { observedIn } from '../targets/catalogue/observed.ts';
import { classify } from '../targets/catalogue/pairs/searched.ts';
import type { RunResult, Searched } from '../targets/catalogue/results.ts';
import { addMarks } from '../targets/catalogue/simulated/marks.ts';
import type { Pool } from '../targets/catalogue/tasks.ts';
import { type Test, testOf } from '../targets/catalogue/tests.ts';
import * as registry from './shared/consensus-registry.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '10000' },
    from: { type: 'string', default: '0' },
    tries: { type: 'string', default: '1000' },
    workers: { type: 'string', default: String(defaultWorkers()) },
    only: { type: 'string', default: 'both' },
  },
});
const [seeds, from, tries, workers] = [values.seeds, values.from, values.tries, values.workers].map(Number) as [
  number,
  number,
  number,
  number,
];

const { stressPattern, targets } = registry;
const pool = createPool({
  workers,
  registryUrl: new URL('./shared/consensus-registry.ts', import.meta.url).href,
  registry,
});
const stop = new AbortController();
process.once('SIGINT', () => stop.abort());

let failed = false;
try {
  if (values.only !== 'flaws') failed = !(await driveReference(pool)) || failed;
  if (values.only !== 'reference') failed = !(await findFlaws(pool)) || failed;
} finally {
  await pool.close();
}
process.exitCode = stop.signal.aborted ? 130 : failed ? 1 : 0;

/** Runs the seeds from `from` to `seeds`, rotating through the controls. */
async function driveReference(pool: Pool): Promise<boolean> {
  const began = performance.now();
  const size = 20;
  const failures: string[] = [];
  const inconclusive = new Set<string>();
  const batches = new Set<number>();
  let marks: Readonly<Record<string, number>> = {};
  let [next, done, operations, faults, shown] = [from, 0, 0, 0, began];

  const take = (workload: string, run: RunResult): void => {
    done++;
    operations += run.operations;
    faults += run.faults;
    marks = addMarks(marks, observedIn(run).marks);
    const name = `${workload} ${seedText(run.seed)}`;
    if (run.valid === 'invalid') failures.push(`FAIL          ${name}: ${because(run)}`);
    if (run.valid === 'unknown') inconclusive.add(`${name}: ${run.doubts[0] ?? because(run)}`);
  };
  const pull = async (): Promise<void> => {
    while (next < seeds && !stop.signal.aborted) {
      const first = next;
      next = Math.min(seeds, first + size);
      batches.add(first);
      const batch = Array.from({ length: next - first }, (_, index) => first + index);
      for (const [turn, { name }] of stressPattern.controls.entries()) {
        const own = batch.filter((seed) => seed % stressPattern.controls.length === turn);
        for (const run of await play(pool, { pattern: stressPattern.id, test: name }, own)) take(name, run);
      }
      batches.delete(first);
      if (performance.now() - shown < 10_000) continue;
      shown = performance.now();
      console.error(` … ${progress(done, seeds - from, shown - began)}; ${failures.length} failed`);
    }
  };
  await Promise.all(Array.from({ length: pool.width }, pull));

  const time = performance.now() - began;
  console.log(
    `reference under severe faults: ${progress(done, done, time)}, ${formatCount(operations)} operations, ${formatCount(faults)} faults`,
  );
  for (const line of failures) console.log(line);
  for (const line of inconclusive) console.log(`INCONCLUSIVE  ${line}`);
  const wanted = Object.keys(targets.consensus.marks ?? {});
  for (const name of wanted) console.log(`${String(marks[name] ?? 0).padStart(8)} runs: ${name}`);
  console.log(`${failures.length} failed, ${inconclusive.size} inconclusive`);
  if (stop.signal.aborted) console.log(`Interrupted. Resume with --from ${Math.min(next, ...batches)}`);
  return failures.length === 0;
}

async function play(
  pool: Pool,
  names: Omit<TestNames, 'target'>,
  own: readonly number[],
): Promise<readonly RunResult[]> {
  const runs = own.map((seed) => ({ seed }));
  const result = await pool.run({ kind: 'batch', target: targets.consensus.name, ...names, overrides: {}, runs });
  if (result.kind !== 'batch') throw new Error(`${names.test}, seeds ${own[0]}…: ${JSON.stringify(result)}`);
  return result.runs;
}

async function findFlaws(pool: Pool): Promise<boolean> {
  const table = new Table({
    head: ['flaw', 'seeds needed', 'seconds', 'anomalies'],
    colAligns: ['left', 'right', 'right', 'left'],
    style: { head: [], border: [] },
  });
  let all = true;
  for (const pattern of targets.consensus.patterns) {
    for (const flaw of pattern.flaws ?? []) {
      if (stop.signal.aborted) return false;
      const began = performance.now();
      const { tried, found } = await search(pool, pattern.id, testOf(flaw, 'buggy'));
      all &&= found !== undefined;
      const needed = found === undefined ? `not in ${tried}` : String(tried);
      table.push([
        flaw.name,
        needed,
        ((performance.now() - began) / 1000).toFixed(2),
        found?.anomalies.join(', ') ?? '',
      ]);
    }
  }
  console.log(table.toString());
  return all;
}

async function search(pool: Pool, pattern: string, test: Test): Promise<Pick<Searched, 'tried' | 'found'>> {
  const size = 20;
  for (let first = 0; first < tries && !stop.signal.aborted; first += size) {
    const own = Array.from({ length: Math.min(size, tries - first) }, (_, index) => first + index);
    const runs = await play(pool, { pattern, test: test.name, label: 'buggy' }, own);
    const found = runs.find((run) => classify(run, test) === 'found');
    if (found !== undefined) return { tried: first + runs.length, found };
  }
  return { tried: tries };
}

function because({ anomalies, verdicts }: RunResult): string {
  return `${anomalies.join(', ')} (${verdicts.find(({ valid }) => valid !== 'valid')?.summary ?? 'details omitted'})`;
}

function progress(done: number, of: number, milliseconds: number): string {
  const rate = (1000 * done) / milliseconds;
  const left = done < of ? `, ${Math.round((of - done) / rate)} s left` : '';
  return `${formatCount(done)} of ${formatCount(of)} seeds in ${Math.round(milliseconds / 1000)} s, ${rate.toFixed(1)} per second${left}`;
}
