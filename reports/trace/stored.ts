/** Reads the trace file of a run. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { History } from '../../harness/core/model/types.ts';
import type { Trace } from '../../harness/core/trace/trace.ts';
import { errorMessage } from '../../harness/core/util/errors.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';

export const noTrace: Trace = { version: 1, services: {}, requests: [], logs: [], omissions: [] };

export interface Stored {
  readonly trace: Trace;
  /** Why the trace is empty. */
  readonly problem?: string;
}

/** Undefined if the run has stored none. */
export function readTrace({ traceFile: file }: RunResult, folder: string | undefined): Stored | undefined {
  if (folder === undefined || file === undefined) return undefined;
  try {
    const trace = JSON.parse(gunzipSync(readFileSync(join(folder, file))).toString()) as Trace;
    if (trace.version === 1 && [trace.requests, trace.logs, trace.omissions].every(Array.isArray)) return { trace };
    throw new Error('this version of pitchpole does not know its format');
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'it is missing' : errorMessage(error);
    return { trace: noTrace, problem: `Requests and log lines are missing, because ${file} cannot be read: ${reason}` };
  }
}

/** Hides the secrets that a history keeps for its checkers and replays. */
export function withMasked(history: History, trace: Trace | undefined): History {
  const masked = new Map(trace?.masked?.map((operation) => [operation.index, operation]));
  const operations = history.operations.map((operation) => ({ ...operation, ...masked.get(operation.index) }));
  return { ...history, operations };
}
