/**
 * Errors that a user can fix, and their exit codes. Bugs in pitchpole use `assert`, and failed operations are completions.
 */

import { framesOf, sourceOf } from './stack.ts';

/** The kind of a `HarnessError`. It determines the exit code. */
export type ErrorCode =
  /** A flag or the config file is invalid. */
  | 'bad-usage'
  /** An input file is invalid. */
  | 'bad-input'
  /** Nothing matched the filter. */
  | 'no-match'
  /** Docker, an image, a privilege or a tool is missing. */
  | 'missing'
  | 'interrupted'
  /** An internal error. */
  | 'broken';

export const exitCodes: Readonly<Record<ErrorCode, number>> = {
  'bad-usage': 64,
  'bad-input': 64,
  'no-match': 3,
  missing: 69,
  interrupted: 130,
  broken: 70,
};

/** The exit code for an inconclusive result. */
export const inconclusiveExitCode = 2;

/** An error that the user can fix. The CLI prints its message and hint without a stack trace, and exits according to `code`. */
export class HarnessError extends Error {
  readonly code: ErrorCode;
  /** A sentence that says what to do next. */
  readonly hint: string;

  constructor({ code, message, hint, cause }: { code: ErrorCode; message: string; hint: string; cause?: unknown }) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'HarnessError';
    this.code = code;
    this.hint = hint;
  }
}

/** A mistake that only a run can find. Every other run would find it too, so it ends a suite that has no other target. */
export class Refusal extends HarnessError {
  /** @param code with `bad-input`, the results of the earlier runs are kept */
  constructor(message: string, hint: string, code: 'bad-usage' | 'bad-input' = 'bad-usage') {
    super({ code, message, hint });
  }
}

/** A service or one of its programs needs something that the simulator lacks. */
export class SimulationRefusal extends Refusal {}

/** A client or a hook does. Unlike a rare path of a server, that would cost most trials of a search their verdict. */
export class UnsimulatedClient extends SimulationRefusal {}

/** A run could not go on, and something that the simulator lacks may be the cause. Its test is inconclusive. */
export class SimulationGap extends HarnessError {
  constructor(message: string) {
    super({ code: 'broken', message, hint: 'Run the test on containers, with `-w docker`.' });
  }
}

/** A simulated node keeps time from passing, or lets it pass only very slowly. In a search, that ends only its trial. */
export class BusyNode extends HarnessError {
  constructor(message: string, hint: string) {
    super({ code: 'bad-input', message, hint });
  }
}

/** A node does not know the path of its `health` or `inspect`. It may also be starting still. */
export class UnknownPath extends Error {}

/** The host stalled for so long that a run was lost. */
export class HostOverload extends HarnessError {}

/** True if the disk is full or the user's quota is exhausted. */
export const isDiskFull = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT');

/** The message of any thrown value. */
export const errorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** The message of any thrown value, followed by its hint if it has one. */
export const messageWithHint = (error: unknown): string =>
  error instanceof HarnessError ? `${error.message} ${error.hint}` : errorMessage(error);

/** Like `messageWithHint`, but an unforeseen error says where it was thrown, which may be in a driver, a config or pitchpole. */
export function messageWithPlace(error: unknown): string {
  if (error instanceof HarnessError || !(error instanceof Error)) return messageWithHint(error);
  const place = framesOf(error).find((frame) => sourceOf(frame) !== undefined);
  return place === undefined ? error.message : `${error.message.replace(/\.$/, '')}, ${place.trim()}.`;
}

/**
 * Checks a condition that only a bug in pitchpole can violate.
 *
 * @param message on a hot path, pass a function, so that the message is built only on failure
 */
export function assert(condition: unknown, message: string | (() => string)): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${typeof message === 'string' ? message : message()}`);
}
