/**
 * Checks one history in a fresh process and measures cold time, warm time and peak memory. Run as a program, this file takes
 * a task as a JSON argument and prints the measurements as JSON.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import {
  type AppendOp,
  checkListAppend,
  checkRegister,
  type RegisterOp,
  type Result,
  type Transaction,
} from 'pitchpole/elle-ts';
import { simulateLists, simulateRegisters } from '../../checkers/elle/src/testing/database.ts';
import { appendsOf } from '../../checkers/transactions/transactions.ts';
import { readEdn } from '../../harness/histories/formats/edn.ts';
import { sourceOf } from '../../harness/histories/formats/source.ts';
import { dataFolder } from '../../harness/histories/formats/testing/data-set.ts';
import { timed } from '../shared/timed.ts';

export type Task =
  | { readonly file: string; readonly runs: number }
  | { readonly generated: 'lists' | 'registers'; readonly transactions: number; readonly runs: number };

export interface Measured {
  readonly verdict: string;
  readonly anomalyTypes: readonly string[];
  readonly not: readonly string[];
  readonly transactions: number;
  readonly committed: number;
  readonly microOperations: number;
  readonly coldMs: number;
  readonly warmMs: number;
  /** The lowest user CPU time of a warm run, which is comparable even on a busy machine. */
  readonly cpuMs: number;
  /** The peak RSS of the process, including the history. */
  readonly peakMb: number;
}

export async function inFreshProcess(task: Task): Promise<Measured> {
  const program = fileURLToPath(import.meta.url);
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--import', 'tsx', '--max-old-space-size=8000', program, JSON.stringify(task)],
    { maxBuffer: 1 << 24 },
  );
  return JSON.parse(stdout) as Measured;
}

const given = process.argv[2];
if (process.argv[1] === fileURLToPath(import.meta.url) && given !== undefined) {
  console.log(JSON.stringify(measure(JSON.parse(given) as Task)));
}

function measure(task: Task): Measured {
  const check = prepare(task);
  const cold = timed(check);
  let warmMs = Number.POSITIVE_INFINITY;
  let cpuMs = Number.POSITIVE_INFINITY;
  for (let run = 0; run < task.runs; run++) {
    const before = process.cpuUsage().user;
    warmMs = Math.min(warmMs, timed(check).ms);
    cpuMs = Math.min(cpuMs, (process.cpuUsage().user - before) / 1000);
  }
  const { verdict, anomalyTypes, not, counts } = cold.result;
  const { transactions, committed, microOperations } = counts;
  const peakMb = process.resourceUsage().maxRSS / 1024;
  return {
    verdict,
    anomalyTypes,
    not,
    transactions,
    committed,
    microOperations,
    coldMs: cold.ms,
    warmMs,
    cpuMs,
    peakMb,
  };
}

function prepare(task: Task): () => Result {
  if ('file' in task) {
    const history = listsFrom(task.file);
    return () => checkListAppend(history);
  }
  const simulation = {
    seed: 1,
    transactions: task.transactions,
    processes: 20,
    keys: 50,
    operations: 10,
    isolation: 'serial',
    fail: 2,
    info: 1,
    writesPerKey: 64,
  } as const;
  if (task.generated === 'lists') {
    const history: Transaction<AppendOp>[] = simulateLists(simulation);
    return () => checkListAppend(history);
  }
  const history: Transaction<RegisterOp>[] = simulateRegisters(simulation);
  return () => checkRegister(history, { wfr: true, linearizableKeys: true });
}

function listsFrom(file: string): Transaction<AppendOp>[] {
  const source = sourceOf(readFileSync(new URL(file, dataFolder)), file);
  if (!('text' in source)) throw new Error(`${file} is not a text file`);
  const transactions = appendsOf(readEdn(source.text, file).operations);
  if (typeof transactions === 'string') throw new Error(`${file}: ${transactions}`);
  return transactions;
}
