/**
 * The one error of the harness. Bugs throw `assert` errors, the world answers with completions; this is for all that a
 * user can heal: it says what happened, with the value, and then what to do.
 */

/** What went wrong, by who can heal it; each has one exit code. */
export type ErrorCode =
  /** A flag, a config file or an input file is wrong. */
  | 'bad-usage'
  | 'bad-input'
  /** Nothing matched the filter. */
  | 'no-match'
  /** Docker, an image, a privilege, a tool is missing. */
  | 'missing'
  | 'interrupted'
  /** The harness itself broke. */
  | 'broken';

export const exitCodes: Readonly<Record<ErrorCode, number>> = {
  'bad-usage': 64,
  'bad-input': 64,
  'no-match': 3,
  missing: 69,
  interrupted: 130,
  broken: 70,
};

/** Of a command that judged nothing: no guarantee was broken, and none was tested. */
export const exitCodeOfUnknown = 2;

export class HarnessError extends Error {
  readonly code: ErrorCode;
  /** What to do next, as a sentence, with the command where there is one. */
  readonly hint: string;

  constructor({ code, message, hint, cause }: { code: ErrorCode; message: string; hint: string; cause?: unknown }) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'HarnessError';
    this.code = code;
    this.hint = hint;
  }
}

/** There is no space left on the disk, or none that this user may have. */
export const isDiskFull = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT');

/** What is said by whatever was thrown. */
export const wordsOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** The same, with the remedy where there is one. */
export const messageOf = (error: unknown): string =>
  error instanceof HarnessError ? `${error.message} ${error.hint}` : wordsOf(error);

/**
 * A condition that only a bug of ours can break.
 *
 * @param message a function where it is put together from parts: that costs more than the condition, at every operation
 */
export function assert(condition: unknown, message: string | (() => string)): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${typeof message === 'string' ? message : message()}`);
}
