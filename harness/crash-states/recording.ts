/** A played script with its file operations, and what the client knew after each of them. */

import type { FileOperation, FileTrace } from '../core/disks/disk.ts';
import type { History, Nanos } from '../core/model/types.ts';
import { itemAt } from '../core/util/asserted.ts';
import { firstStart, type PlayedMove } from './script.ts';

export interface Recording {
  readonly trace: FileTrace;
  readonly steps: readonly PlayedMove[];
  readonly history: History;
  /** The time after each operation of the trace, apart from the sends that are no answer. */
  readonly moments: readonly Moment[];
}

export interface Moment {
  /** The number of operations that have happened. */
  readonly count: number;
  readonly operation: FileOperation;
  /** The position of the last step that has begun. */
  readonly step: number;
  /** Whether the answer to that step has left the node. */
  readonly isAnswered: boolean;
  /** The history up to this time is what a crash at this moment leaves. */
  readonly knownUntil: Nanos;
}

export function recordingOf(trace: FileTrace, steps: readonly PlayedMove[], history: History): Recording {
  const answers = steps.map((step) => answerTo(step, trace));
  const moments = trace.operations.flatMap((operation, position): Moment[] => {
    const { at, kind } = operation;
    const step = Math.max(
      0,
      steps.findLastIndex(({ from }) => from <= at),
    );
    const { to } = itemAt(steps, step);
    if (kind === 'send' && operation !== answers[step]) return [];
    const isAnswered = at >= (answers[step]?.at ?? to);
    return [{ count: position + 1, operation, step, isAnswered, knownUntil: isAnswered ? Math.max(at, to) : at }];
  });
  return { trace, steps, history, moments };
}

/** An answer has left no later than the last write to a socket before the client got it. */
function answerTo({ move, from, to }: PlayedMove, { operations }: FileTrace): FileOperation | undefined {
  if (to === Number.POSITIVE_INFINITY || move === 'stop' || move === 'wait') return undefined;
  return operations.findLast(({ kind, at }) => kind === 'send' && from <= at && at <= to);
}

/** It lasts until the first change is acknowledged, because a store may leave its new files for that change's sync. */
export const isInFirstStart = ({ step, isAnswered }: Moment): boolean =>
  step < firstStart.length || (step === firstStart.length && !isAnswered);
