/**
 * Each function of `node:fs` is written once, and runs either at once or over simulated time. A function that makes
 * several system calls is a generator that yields between them, so a crash can separate them as it can in reality.
 */
import { types } from 'node:util';
import type { FileSystem } from './file-system.ts';
import { StoppedCall } from './stopped-call.ts';

/** Asks the runner to sync a file, or the directory if `file` is undefined. The runner passes back the error. */
export interface SyncRequest {
  readonly file: string | undefined;
}

export type Steps<T> = Generator<SyncRequest | undefined, T, Error | undefined>;

/** Returns its result, or `Steps` that lead to it. */
export type Operation = (...parameters: never[]) => unknown;

export type Callback = (error: Error | null, result?: unknown) => void;

function* stepsOf(operation: Operation, parameters: readonly unknown[]): Steps<unknown> {
  const result = operation(...(parameters as never[]));
  return types.isGeneratorObject(result) ? yield* result as Steps<unknown> : result;
}

/** As in ext4, the sync of a file commits the journal, which makes all earlier creations and renames durable too. */
function afterSync({ owner }: FileSystem, { file }: SyncRequest, error: Error | undefined): Error | undefined {
  if (error === undefined && file !== undefined) owner.machine.disk.settleDirectory();
  return error;
}

export const syncNow = (files: FileSystem, request: SyncRequest): Error | undefined =>
  afterSync(files, request, files.owner.machine.disk.syncNow(request.file));

export function runNow(files: FileSystem, operation: Operation, parameters: readonly unknown[]): unknown {
  const { owner } = files;
  if (owner.hasEnded) throw new Error('The process has ended.');
  const steps = stepsOf(operation, parameters);
  try {
    let step = steps.next();
    while (!step.done) step = steps.next(step.value && syncNow(files, step.value));
    return step.value;
  } catch (error) {
    if (!(error instanceof StoppedCall)) throw error;
    error.stop(false);
    throw new Error('The process has ended.');
  }
}

/** The time of one system call in the thread pool, in nanoseconds. It varies, so concurrent calls can finish in any order. */
const shortestCall = 20_000;
const longestCall = 120_000;

export function runLater(
  files: FileSystem,
  operation: Operation,
  parameters: readonly unknown[],
  done: Callback,
): void {
  const { owner } = files;
  const { machine } = owner;
  const steps = stepsOf(operation, parameters);
  const wait = (): void => void owner.defer(files.random.int(shortestCall, longestCall), advance);
  const sync = (request: SyncRequest): void => {
    const pending = owner.createHandle('FSReqCallback');
    pending.setActive(true);
    const resume = owner.bind((error: Error | undefined) => {
      pending.setActive(false);
      advance(afterSync(files, request, error));
    });
    if (request.file === undefined) machine.disk.syncDirectory(machine.event(resume));
    else machine.disk.sync(request.file, machine.event(resume));
  };
  const hold = ({ stop }: StoppedCall): void => {
    // A process does not exit while it waits for a call.
    owner.createHandle('FSReqCallback').setActive(true);
    stop(true);
  };
  function advance(syncError?: Error): void {
    let step: ReturnType<typeof steps.next>;
    try {
      step = steps.next(syncError);
    } catch (error) {
      if (error instanceof StoppedCall) hold(error);
      else done(error as Error);
      return;
    }
    if (step.done) done(null, step.value);
    else if (step.value === undefined) wait();
    else sync(step.value);
  }
  wait();
}

export const runPromised = (
  files: FileSystem,
  operation: Operation,
  parameters: readonly unknown[],
): Promise<unknown> =>
  new Promise((resolve, reject) => {
    runLater(files, operation, parameters, (error, result) => (error === null ? resolve(result) : reject(error)));
  });
