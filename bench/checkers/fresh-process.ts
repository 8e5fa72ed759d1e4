/**
 * Measures cold-start time and peak memory, which need a fresh process. Run as a program, this file takes a task as a JSON
 * argument and prints the measurements as JSON.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { checkOperations } from 'pitchpole/porcupine-ts';
import { type Sample, samples } from '../../harness/histories/formats/testing/data-set.ts';
import { timed } from '../shared/timed.ts';
import { generate, type Plan } from './generate.ts';

export type Task =
  { readonly task: 'cold' } | ({ readonly task: 'generated'; readonly repetitions: Repetitions } & Plan);

/** A check is repeated until the repetitions reach this total time or this count. */
export interface Repetitions {
  readonly milliseconds: number;
  readonly count: number;
}

export interface MeasuredPlan {
  readonly verdict: string;
  readonly reason: string | undefined;
  readonly operations: number;
  readonly firstMs: number;
  readonly bestMs: number;
  /** The lowest CPU time of any run, summed over threads. It depends little on machine load, so it is used to fit growth. */
  readonly cpuMs: number;
  /** The peak RSS of the process, including the history. */
  readonly peakMb: number;
  /** The peak RSS before the first check. */
  readonly beforeMb: number;
}

/** Porcupine's own test histories. */
export function porcupineSamples(): Sample[] {
  return samples().filter(({ group }) => group === 'etcd' || group === 'kv');
}

export async function inFreshProcess(task: Task): Promise<unknown> {
  const program = fileURLToPath(import.meta.url);
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--import', 'tsx', '--max-old-space-size=8000', program, JSON.stringify(task)],
    { maxBuffer: 1 << 24 },
  );
  return JSON.parse(stdout);
}

const given = process.argv[2];
if (process.argv[1] === fileURLToPath(import.meta.url) && given !== undefined) {
  const task = JSON.parse(given) as Task;
  console.log(JSON.stringify(task.task === 'cold' ? measureCold() : measurePlan(task, task.repetitions)));
}

function measureCold(): { times: number[] } {
  const loaded = porcupineSamples().map((sample) => sample.load());
  return { times: loaded.map(({ model, operations }) => timed(() => checkOperations(model, operations)).ms) };
}

function measurePlan(plan: Plan, repetitions: Repetitions): MeasuredPlan {
  const { model, operations } = generate(plan);
  const beforeMb = rssMb();
  const first = timed(() => checkOperations(model, operations));
  let bestMs = first.ms;
  let cpuMs = first.cpuMs;
  let spent = 0;
  for (let run = 0; run < repetitions.count && spent < repetitions.milliseconds; run++) {
    const next = timed(() => checkOperations(model, operations));
    bestMs = Math.min(bestMs, next.ms);
    cpuMs = Math.min(cpuMs, next.cpuMs);
    spent += next.ms;
  }
  const { result } = first;
  return {
    verdict: result.verdict,
    reason: result.verdict === 'unknown' ? result.reason : undefined,
    operations: operations.length,
    firstMs: first.ms,
    bestMs,
    cpuMs,
    peakMb: rssMb(),
    beforeMb,
  };
}

function rssMb(): number {
  return process.resourceUsage().maxRSS / 1024;
}
