/** Runs pieces one after another until the deadline. A piece that fails or hangs does not stop the others. */
import { chmodSync, closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInGroup } from './process-group.ts';
import type { Piece } from './stages.ts';

export interface Outcome {
  readonly piece: Piece;
  /** A `skipped` piece lacks a tool or data. A `postponed` piece was not started, or was stopped before it finished. */
  readonly status: 'passed' | 'failed' | 'skipped' | 'postponed';
  readonly reason?: string;
  /** In milliseconds. Like `log`, it is absent if the piece was not started. */
  readonly took?: number;
  readonly log?: string;
}

export interface RunOptions {
  /** Receives a log for each piece. */
  readonly folder: string;
  /** The value of `performance.now()` by which every process has ended. May be infinite. */
  readonly deadline: number;
  /** Milliseconds that a stopped piece gets to remove its containers. */
  readonly grace: number;
  /** Milliseconds after which a piece counts as hung. */
  timeoutOf(piece: Piece): number;
  readonly interrupt: AbortSignal;
  onStart?(piece: Piece, log: string): void;
  onEnd?(outcome: Outcome): void;
}

/** The exit code of a command that skipped its work and has printed the reason. */
const skippedCode = 75;

export async function runPieces(pieces: readonly Piece[], options: RunOptions): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const piece of pieces) {
    const outcome = await runPiece(piece, options);
    outcomes.push(outcome);
    options.onEnd?.(outcome);
  }
  return outcomes;
}

async function runPiece(piece: Piece, options: RunOptions): Promise<Outcome> {
  const { folder, deadline, grace, interrupt } = options;
  const startedAt = performance.now();
  const timeLeft = deadline - grace - startedAt;
  const isOptional = piece.schedule === 'rotating';
  const outOfTime = (reason: string): Outcome => ({ piece, status: isOptional ? 'postponed' : 'failed', reason });
  if (interrupt.aborted) return { piece, status: 'postponed', reason: 'not started: interrupted' };
  if (timeLeft <= (isOptional ? piece.estimate : 0)) return outOfTime('not started: too little of the budget was left');

  const log = join(folder, `${piece.name.replaceAll('/', '_')}.log`);
  const timeout = options.timeoutOf(piece);
  const stop = new AbortController();
  const abort = (): void => stop.abort();
  const timer = setTimeout(abort, Math.min(timeout, timeLeft));
  interrupt.addEventListener('abort', abort);
  options.onStart?.(piece, log);
  const codes = await runCommands(piece, log, stop.signal, grace);
  clearTimeout(timer);
  interrupt.removeEventListener('abort', abort);

  const ran = { piece, log, took: performance.now() - startedAt };
  const failure = codes.find((code) => code !== 0 && code !== skippedCode);
  if (failure !== undefined) {
    return { ...ran, status: 'failed', reason: `${typeof failure === 'number' ? 'exit code' : 'ended by'} ${failure}` };
  }
  if (interrupt.aborted) return { ...ran, status: 'postponed', reason: 'interrupted' };
  if (stop.signal.aborted && timeout <= timeLeft) return { ...ran, status: 'failed', reason: 'timed out' };
  if (stop.signal.aborted) return { ...ran, ...outOfTime('stopped at the end of the budget') };
  if (codes.includes(skippedCode)) return { ...ran, status: 'skipped', reason: 'a tool or data is missing' };
  return { ...ran, status: 'passed' };
}

/** Returns the exit codes of the commands that ended by themselves. */
async function runCommands(piece: Piece, logFile: string, signal: AbortSignal, grace: number) {
  const log = openSync(logFile, 'a');
  // A stopped test cannot remove its temporary files. Some tests run programs as another user.
  const temporary = mkdtempSync(join(tmpdir(), 'night-'));
  chmodSync(temporary, 0o1777);
  // Only the night's report goes into GitHub's step summary, and the tests expect the reporters of a terminal.
  const { GITHUB_ACTIONS: _, GITHUB_STEP_SUMMARY: __, FORCE_COLOR: ___, ...inherited } = process.env;
  const env: NodeJS.ProcessEnv = { ...inherited, NO_COLOR: '1', PITCHPOLE_FORBID_SKIPS: '1' };
  // The setup may start a Docker daemon, which outlives the folder.
  if (piece.schedule !== 'setup') env.TMPDIR = temporary;
  const codes: (number | string)[] = [];
  try {
    for (const command of piece.commands) {
      writeSync(log, `$ node ${command.join(' ')}\n`);
      const code = await runInGroup(command, { log, env, signal, grace });
      if (signal.aborted) break;
      if (code !== 0) writeSync(log, `The command ended with ${code}.\n`);
      codes.push(code);
    }
    return codes;
  } finally {
    try {
      rmSync(temporary, { recursive: true, force: true, maxRetries: 3 });
    } catch (error) {
      writeSync(log, `Could not remove ${temporary}: ${String(error)}\n`);
    }
    closeSync(log);
  }
}
