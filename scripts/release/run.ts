/** Runs pieces one after another, and stores each result at once. A piece that fails or hangs does not stop the others. */
import { chmodSync, closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Piece, setupScripts } from './pieces.ts';
import { runInGroup } from './process-group.ts';
import { fileOf, forgetResult, type Result, readResult, writeResult } from './results.ts';

export interface RunOptions {
  /** Receives a log and a result for each piece. */
  readonly folder: string;
  readonly commit: string;
  /** Leaves out the pieces whose stored result is a pass. */
  readonly resume: boolean;
  /** Milliseconds that a stopped piece gets to remove its containers. */
  readonly grace: number;
  readonly interrupt: AbortSignal;
  setupOf(pieces: readonly Piece[]): readonly Piece[];
  /** Milliseconds after which a piece counts as hung. */
  timeoutOf(piece: Piece): number;
  onStart?(piece: Piece, log: string): void;
  onEnd?(piece: Piece, result: Result | undefined): void;
}

/** The exit code of a command that skipped its work and has printed the reason. */
const skippedCode = 75;

export async function runPieces(pieces: readonly Piece[], options: RunOptions): Promise<void> {
  const { folder, resume } = options;
  const due = resume ? pieces.filter((piece) => readResult(folder, piece)?.status !== 'passed') : pieces;
  // If this run is interrupted, the results of an earlier one must not stand in for the rest.
  for (const piece of due) forgetResult(folder, piece);
  for (const setup of options.setupOf(due)) {
    const result = await runPiece(setup, options);
    // After a failed build, the pieces would test the previous one.
    if (result?.status === 'failed') return;
  }
  for (const piece of due) {
    const result = await runPiece(piece, options);
    if (result !== undefined) writeResult(folder, piece, result);
  }
}

/** An interrupted piece has no result. */
async function runPiece(piece: Piece, options: RunOptions): Promise<Result | undefined> {
  const { folder, commit, grace, interrupt } = options;
  if (interrupt.aborted) return undefined;
  const log = fileOf(folder, piece, 'log');
  options.onStart?.(piece, log);
  const startedAt = performance.now();
  const timeout = AbortSignal.timeout(options.timeoutOf(piece));
  const codes = await runCommands(piece, log, AbortSignal.any([interrupt, timeout]), grace);
  const seconds = Math.round((performance.now() - startedAt) / 1000);
  const result = interrupt.aborted ? undefined : { ...statusOf(codes, timeout), seconds, commit };
  options.onEnd?.(piece, result);
  return result;
}

function statusOf(codes: readonly (number | string)[], timeout: AbortSignal): Pick<Result, 'status' | 'reason'> {
  const failure = codes.find((code) => code !== 0 && code !== skippedCode);
  if (typeof failure === 'number') return { status: 'failed', reason: `exit code ${failure}` };
  if (typeof failure === 'string') return { status: 'failed', reason: `ended by ${failure}` };
  if (timeout.aborted) return { status: 'failed', reason: 'timed out' };
  if (codes.includes(skippedCode)) return { status: 'skipped', reason: 'a tool or data is missing' };
  return { status: 'passed' };
}

/** Returns the exit codes of the commands that ended by themselves. */
async function runCommands(piece: Piece, logFile: string, signal: AbortSignal, grace: number) {
  const log = openSync(logFile, 'w');
  // A stopped test cannot remove its temporary files. Some tests run programs as another user.
  const temporary = mkdtempSync(join(tmpdir(), 'piece-'));
  chmodSync(temporary, 0o1777);
  // Only the suite's report goes into GitHub's step summary, and the tests expect the reporters of a terminal.
  const { GITHUB_ACTIONS: _, GITHUB_STEP_SUMMARY: __, FORCE_COLOR: ___, ...inherited } = process.env;
  const env: NodeJS.ProcessEnv = { ...inherited, NO_COLOR: '1', PITCHPOLE_FORBID_SKIPS: '1' };
  // The setup may start a Docker daemon, which outlives the folder.
  if (!(piece.name in setupScripts)) env.TMPDIR = temporary;
  const codes: (number | string)[] = [];
  try {
    for (const command of piece.commands) {
      writeSync(log, `$ node ${command.join(' ')}\n`);
      const code = await runInGroup(command, { log, env, signal, grace });
      if (signal.aborted) break;
      if (code !== 0) writeSync(log, `The command ended with ${code}.\n`);
      codes.push(code);
      if (code === skippedCode) break;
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
