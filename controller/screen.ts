/** Wraps an output stream with what is known about its terminal, so that no other code has to inspect the process. */
import type { Screen } from '../reports/reporter.ts';
import type { Variables } from './context.ts';

interface Stream {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

export const createScreen = (stream: Stream, variables: Variables): Screen => ({
  write: (text) => void stream.write(text),
  live: stream.isTTY === true && variables.TERM !== 'dumb' && !isSet(variables.CI),
  columns: stream.columns ?? 100,
  colors: wantsColors(stream, variables) ? 1 : 0,
  // A finding may be printed while the simulator has replaced `performance.now`.
  now: performance.now.bind(performance),
});

/**
 * GitHub's runner obeys `##[name]` anywhere in a line, and `::name::` at its start, so a target's text could be a command. The
 * escapes are those of JSON, whose values therefore stay the same.
 */
export const withoutRunnerCommands = (screen: Screen): Screen => ({
  ...screen,
  write: (text) =>
    screen.write(text.replaceAll('##[', '##\\u005b').replace(/^((?:[^\S\n]|\u0085)*)::/gm, '$1:\\u003a')),
  writeCommands: screen.write,
});

/** Replaces the current line. Does nothing unless the stream is an interactive terminal. */
export function overwrite(screen: Screen, text: string): void {
  if (screen.live) screen.write(`\r\u001b[K${text}`);
}

const quietMs = 15_000;

/** Returns a function that prints its text only after a long silence, so that short work prints nothing. */
export function slowProgress(screen: Screen, subject: string): (text: string) => void {
  let printedAt = screen.now();
  return (text) => {
    if (screen.now() - printedAt < quietMs) return;
    printedAt = screen.now();
    screen.write(` … ${subject}: ${text}\n`);
  };
}

/** NO_COLOR overrides FORCE_COLOR, which overrides terminal detection (no-color.org, force-color.org). */
function wantsColors(stream: Stream, variables: Variables): boolean {
  if (isSet(variables.NO_COLOR)) return false;
  if (variables.FORCE_COLOR !== undefined) return variables.FORCE_COLOR !== '0' && variables.FORCE_COLOR !== 'false';
  return stream.isTTY === true && variables.TERM !== 'dumb';
}

const isSet = (value: string | undefined): boolean => value !== undefined && value !== '';
