// Checks partitions in parallel. The result does not depend on the number or the speed of the workers: partitions are
// searched in rounds whose limits are fixed in advance, and the first invalid partition in order is reported.
import { assertValidTimes, checkOperations } from '../check.ts';
import { linearizationOf, type Partition as PartitionOf, partitioned } from '../partition.ts';
import { DEFAULT_CONFIGURATIONS } from '../search/meter.ts';
import type { CheckOptions, Counterexample, Linearization, Operation, Result } from '../types.ts';
import { makePool } from './pool.ts';
import { type AnyModel, asTaskModel, importModel, type Limits, type ModelReference, optionsOf } from './protocol.ts';
import { processors, spawnWorker, type WorkerHandle } from './spawn.ts';

/** Options for `checkInWorkers`. */
export interface WorkerOptions extends CheckOptions {
  /** The maximum number of workers. Default: the number of processors. */
  readonly workers?: number | undefined;
  /** Starts a worker. Default: a Web Worker, or a worker thread in Node. */
  readonly spawn?: (() => WorkerHandle) | undefined;
  /**
   * Do all checking in workers, to keep this thread responsive. Otherwise each partition first gets a brief check on
   * this thread, which decides nearly all of them and takes no longer than sending them. Default: false.
   */
  readonly keepFree?: boolean | undefined;
}

const FIRST_ROUND = 4096;

/**
 * Runs `checkOperations` on several workers, for a model with partitions. Given enough budget, the verdict and the
 * evidence are the same. The model is passed as a reference that each worker imports. States, inputs and outputs must
 * be structured-cloneable.
 *
 * The configuration budget is divided equally among the undecided partitions. The memory budget applies to each worker.
 * Rejects if `checkOperations` would throw, if the model cannot be imported, or if a worker dies.
 *
 * @example
 * const result = await checkInWorkers({ module: 'porcupine-ts', name: 'keyValue' }, history, { workers: 4 });
 */
export async function checkInWorkers(
  reference: ModelReference,
  operations: readonly Operation[],
  options: WorkerOptions = {},
): Promise<Result<unknown>> {
  const task = asTaskModel(reference);
  const model = await importModel(task);
  const partitions = partitioned(model, operations);
  const limit = options.budget?.configurations ?? DEFAULT_CONFIGURATIONS;
  const milliseconds = options.budget?.milliseconds;
  // Validate here, so that errors refer to indices into the whole history.
  assertValidTimes(operations);
  if (partitions.length < 2) return checkOperations(model, operations, options);
  const deadline = milliseconds === undefined ? undefined : Date.now() + milliseconds;
  const limits: Limits = { deadline, megabytes: options.budget?.megabytes, explain: options.explain };
  const linearizations: Linearization[] = [];
  let open = partitions;
  let spent = 0; // by the partitions that are decided
  let violation = options.keepFree ? undefined : settle(checkLocally(model, partitions, limit, limits));
  const pool = makePool(options.spawn ?? spawnWorker, Math.max(1, options.workers ?? processors()), task, limits);
  try {
    for (let round = FIRST_ROUND, before = 0; violation === undefined && open.length > 0; round *= 4) {
      const share = Math.floor((limit - spent) / open.length);
      if (share <= before || (deadline !== undefined && Date.now() > deadline)) {
        const reason = `no verdict within the budget in ${open.length} of ${partitions.length} partitions`;
        return { verdict: 'unknown', reason, configurations: spent + before * open.length };
      }
      const limitOf = (part: Partition): number => Math.min(share, round + 4 * part.operations.length);
      const jobs = open.map((part) => ({ operations: part.operations, configurations: limitOf(part) }));
      violation = settle(await pool.round(jobs));
      before = Math.min(share, round);
    }
    return violation ?? { verdict: 'valid', linearizations, configurations: spent };
  } finally {
    pool.end();
  }

  /** Records the results for the open partitions. They are in order and end at the first invalid one. */
  function settle(results: readonly Result<unknown>[]): Result<unknown> | undefined {
    for (const [i, result] of results.entries()) {
      if (result.verdict === 'unknown') continue;
      const part = open[i] as Partition;
      spent += result.configurations;
      if (result.verdict === 'invalid') {
        return {
          verdict: 'invalid',
          counterexample: withHistoryIndices(result.counterexample, part),
          configurations: spent,
        };
      }
      for (const { order } of result.linearizations) linearizations.push(linearizationOf(part, order));
    }
    open = open.filter((_, i) => results[i]?.verdict !== 'valid');
    return undefined;
  }
}

type Partition = PartitionOf<unknown, unknown, unknown>;

/** Checks each partition on this thread, with a small budget that suffices for nearly all. */
function checkLocally(
  model: AnyModel,
  partitions: readonly Partition[],
  limit: number,
  limits: Limits,
): Result<unknown>[] {
  const results: Result<unknown>[] = [];
  let remaining = limit;
  for (const { operations } of partitions) {
    const result = checkOperations(
      model,
      operations,
      optionsOf(limits, Math.min(remaining, 4 * operations.length + 64)),
    );
    results.push(result);
    remaining = Math.max(0, remaining - result.configurations);
    if (result.verdict === 'invalid') break;
  }
  return results;
}

/** Translates indices into the partition to indices into the whole history. */
function withHistoryIndices(counterexample: Counterexample<unknown>, { indices }: Partition): Counterexample<unknown> {
  const original = (op: number): number => indices?.[op] ?? op;
  return {
    ...counterexample,
    linearization: counterexample.linearization.map((entry) => ({ ...entry, operation: original(entry.operation) })),
    stuck: original(counterexample.stuck),
    blocked: counterexample.blocked.map((entry) => ({ ...entry, operation: original(entry.operation) })),
    core: counterexample.core.map(original),
  };
}
