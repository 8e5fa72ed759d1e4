/** Prints an error as one line: what is wrong, then what to do. PITCHPOLE_DEBUG adds the stack trace. */
import { CommanderError } from 'commander';
import type { Context } from '../../controller/context.ts';
import {
  errorMessage,
  exitCodes,
  HarnessError,
  inconclusiveExitCode,
  isDiskFull,
  SimulationGap,
} from '../../harness/core/util/errors.ts';

/** Prints the error and returns the exit code. */
export function reportError(error: unknown, { stderr, variables }: Pick<Context, 'stderr' | 'variables'>): number {
  // Commander also throws after printing the help or the version.
  if (error instanceof CommanderError && error.exitCode === 0) return 0;
  const { code, message, hint } = describe(error);
  if (message !== '') stderr.write(`pitchpole: ${message} ${hint}\n`);
  if (variables.PITCHPOLE_DEBUG) stderr.write(`${stackOf(error)}\n`);
  return error instanceof SimulationGap ? inconclusiveExitCode : exitCodes[code];
}

function describe(error: unknown): Pick<HarnessError, 'code' | 'message' | 'hint'> {
  if (error instanceof HarnessError) return error;
  if (error instanceof CommanderError) return describeUsageError(error);
  if (isDiskFull(error)) {
    return {
      code: 'missing',
      message: `There is no space left on the disk: ${errorMessage(error)}.`,
      hint: 'Free some space, or write to another disk: results go to --results if that is given, and otherwise to --out.',
    };
  }
  return {
    code: 'broken',
    message: `Internal error: ${errorMessage(error)}.`,
    hint: 'Run the command again with PITCHPOLE_DEBUG=1, and please report the stack trace.',
  };
}

/** Splits `error: unknown option '--sede'\n(Did you mean --seed?)` into a message and a hint. */
function describeUsageError({ code, message }: CommanderError): Pick<HarnessError, 'code' | 'message' | 'hint'> {
  // No command was given, and commander has printed the help.
  if (code === 'commander.help') return { code: 'bad-usage', message: '', hint: '' };
  const [what = '', suggestion] = message.replace(/^error: /, '').split('\n');
  const sentence = `${what.charAt(0).toUpperCase()}${what.slice(1).replaceAll("'", '`').replace(/\.$/, '')}.`;
  const similar = suggestion?.match(/^\(Did you mean (?:one of )?(.*)\?\)$/)?.[1]?.split(', ');
  const hint = similar === undefined ? 'See `pitchpole --help`.' : `Did you mean \`${similar.join('` or `')}\`?`;
  return { code: 'bad-usage', message: sentence, hint };
}

function stackOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? String(error.stack) : `${error.stack}\ncaused by: ${stackOf(error.cause)}`;
}
