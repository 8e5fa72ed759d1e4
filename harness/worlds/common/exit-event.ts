/** What a history records when a node of a service exits by itself. */
import { exemptionNote } from '../../core/exemptions/exemptions.ts';
import { fatalSignalOf, isCrashLine, isProgrammingError } from '../../core/exemptions/fatal-exits.ts';
import type { NodeEvent } from '../../core/model/types.ts';

interface NodeExit {
  readonly code: number;
  readonly lastOutput: string;
  /** Its restart policy starts it again. */
  readonly restarts: boolean;
  /** The run has not begun yet. */
  readonly isStartingUp: boolean;
}

/** Restarting until a dependency is up is part of a normal start, even with a panic. A programming error is not. */
export function exitEventOf({ code, lastOutput, restarts, isStartingUp }: NodeExit): Omit<NodeEvent, 'at' | 'node'> {
  const name = lastOutput || 'the process exited without output';
  const exit = { kind: 'crashed', name, data: restarts ? { restartedAfterCode: code } : { exitCode: code } } as const;
  const isExempt = isStartingUp && restarts && !isProgrammingError(exit);
  return isExempt ? { kind: 'note', name: exemptionNote, data: 'start-up-exit' } : exit;
}

/** Undefined if the exit can be the effect of a stop signal, or of the kill after its timeout. */
export function crashWhileStopping(code: number, lastOutput: string): Omit<NodeEvent, 'at' | 'node'> | undefined {
  const exit = exitEventOf({ code, lastOutput, restarts: false, isStartingUp: false });
  const signal = fatalSignalOf(exit);
  const isCrash =
    signal === undefined ? code !== 0 && code < 128 && isCrashLine(lastOutput) : crashSignals.includes(signal);
  return isCrash ? exit : undefined;
}

const crashSignals = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE'];
