/**
 * How the time and the memory of a contract's checkers grow with the history. Each reference runs `generated` in the simulator, for
 * one duration and for ten times that. The memory is all that the check allocates, which is an upper limit for what it holds.
 *
 *   npm run bench -- models mechanism ... [--seconds 60]
 */
import { parseArgs } from 'node:util';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { formatCount } from '../harness/core/measure/format.ts';
import { seconds } from '../harness/core/model/define.ts';
import type { Target } from '../harness/core/model/target.ts';
import { testsOf } from '../harness/core/test/test.ts';
import { runOnce } from '../harness/run/run.ts';
import { runConfigOf } from '../harness/run/run-config.ts';
import { combine } from '../targets/built-ins.ts';
import { targets } from '../targets/catalogue.ts';
import { adapterOf } from './contracts/detect.ts';
import { serve } from './contracts/serve.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '60' } },
});
const repetitions = 5;

interface Cost {
  readonly operations: number;
  readonly milliseconds: number;
  readonly bytes: number;
}

if (positionals.length === 0) throw new Error('Name the contracts to measure, such as rate-limit.');
for (const name of positionals) {
  const reference = Object.values<Target>(targets).find((target) => target.name === name);
  if (reference === undefined) throw new Error(`There is no contract \`${name}\`.`);
  // The long history comes first, so that the code is compiled for both.
  const long = await costOf(reference, 10 * Number(values.seconds));
  const short = await costOf(reference, Number(values.seconds));
  const ratio = (field: keyof Cost): string => `${(long[field] / short[field]).toFixed(1)}×`;
  const size = `${formatCount(long.operations)} operations in ${Math.round(long.milliseconds)} ms`;
  console.log(
    `${name.padEnd(16)} ${ratio('operations')} operations, ${ratio('milliseconds')} time, ${ratio('bytes')} memory (${size})`,
  );
}

async function costOf(reference: Target, duration: number): Promise<Cost> {
  const adapter = await adapterOf(reference);
  const settings = { ...reference.reference, ...adapter.settings(reference.reference, 1) };
  const target = serve(reference, adapter, adapter.service(settings, true));
  const pattern = target.patterns.find(({ id }) => id.endsWith('/generated'));
  const test = pattern && testsOf(pattern)[0];
  if (pattern === undefined || test === undefined) throw new Error(`${reference.name} generates no history.`);
  const config = runConfigOf({ target, pattern, test }, 'sim', { duration: seconds(duration) });
  const { createWorld } = target;
  const { history, verdicts } = await runOnce({
    ...config,
    seed: 1,
    settings,
    createWorld,
    registries: combine([target]),
  });
  const problem = verdicts.find(({ valid }) => valid !== 'valid');
  if (problem !== undefined) {
    console.log(`${reference.name} did not pass in ${duration} s: ${problem.summary}`);
    process.exitCode = 1;
  }

  const costs = Array.from({ length: repetitions }, () => {
    // Checkers keep what they have derived from one history.
    const copy = structuredClone(history);
    return measure(() => config.scenario.checkers.map((checker) => checker.check(copy)));
  });
  const least = (field: 'milliseconds' | 'bytes'): number => Math.min(...costs.map((cost) => cost[field]));
  return { operations: history.operations.length, milliseconds: least('milliseconds'), bytes: least('bytes') };
}

function measure(work: () => unknown): Omit<Cost, 'operations'> {
  const profiler = new GCProfiler();
  profiler.start();
  const heapBefore = getHeapStatistics().used_heap_size;
  const cpuBefore = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(cpuBefore);
  let bytes = getHeapStatistics().used_heap_size - heapBefore;
  for (const { beforeGC, afterGC } of profiler.stop().statistics) {
    bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  }
  return { milliseconds: (user + system) / 1000, bytes };
}
