/** What a history records when a node of a service exits by itself. */
import { exemptionNote } from '../../core/exemptions/exemptions.ts';
import { type ExitDetails, fatalSignalOf, isCrashLine, isProgrammingError } from '../../core/exemptions/fatal-exits.ts';
import { processCrashNote } from '../../core/measure/deaths.ts';
import { seconds } from '../../core/model/define.ts';
import type { NodeEvent, NodeId } from '../../core/model/types.ts';

interface NodeExit {
  readonly code: number;
  readonly lastOutput: string;
  /** Its restart policy starts it again. */
  readonly restarts: boolean;
  /** The run has not begun yet. */
  readonly isStartingUp: boolean;
  /** See `ExitDetails`. */
  readonly talksTo?: readonly NodeId[];
  readonly isUncaught?: boolean;
  readonly crashFunction?: string | undefined;
}

type Recorded = Omit<NodeEvent, 'at' | 'node'>;

const startUpExit: Recorded = { kind: 'note', name: exemptionNote, data: 'start-up-exit' };

/** Restarting until a dependency is up is part of a normal start, even with a panic. A programming error is not. */
export function exitEventOf({
  code,
  lastOutput,
  restarts,
  isStartingUp,
  talksTo = [],
  isUncaught,
  crashFunction,
}: NodeExit): Recorded {
  const data: ExitDetails = {
    ...(restarts ? { restartedAfterCode: code, talksTo } : { exitCode: code }),
    ...(isUncaught && { isUncaught }),
    ...(crashFunction !== undefined && { function: crashFunction }),
  };
  const exit: Recorded = { kind: 'crashed', name: lastOutput || 'the process exited without output', data };
  return isStartingUp && restarts && !isProgrammingError(exit) ? startUpExit : exit;
}

/** For a process other than the main one. Its parent takes the place of the restart policy. */
export function processCrashOf(
  process: string,
  { code, lastOutput, isStartingUp }: Pick<NodeExit, 'code' | 'lastOutput' | 'isStartingUp'>,
): Recorded {
  const [output, data] = [lastOutput || 'without output', { exitCode: code, process }];
  if (isStartingUp && !isProgrammingError({ name: output, data })) return startUpExit;
  return { kind: 'note', name: processCrashNote, data: { ...data, output } };
}

/** Docker's grace period. */
export const defaultStopTimeout = seconds(10);

/** The node had not stopped at the end of its grace period. */
export const forcedStop: Recorded = { kind: 'note', name: exemptionNote, data: 'killed-after-grace' };

/** Undefined if the exit can be the effect of a stop signal, or of the kill after its timeout. */
export function crashWhileStopping(
  code: number,
  lastOutput: string,
  crashFunction: string | undefined,
): Recorded | undefined {
  const exit = exitEventOf({ code, lastOutput, crashFunction, restarts: false, isStartingUp: false });
  const signal = fatalSignalOf(exit);
  const isCrash =
    signal === undefined ? code !== 0 && code < 128 && isCrashLine(lastOutput) : crashSignals.includes(signal);
  return isCrash ? exit : undefined;
}

const crashSignals = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE'];
