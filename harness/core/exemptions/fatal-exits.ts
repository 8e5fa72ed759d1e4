/** Tells a crash from an exit that the program chose, by its exit code and the line of output that explains it. */

import type { JsonObject, NodeEvent } from '../model/types.ts';
import { hashLabel } from '../util/random.ts';

/** The parts of a `crashed` event that describe the exit. */
export type Exit = Pick<NodeEvent, 'name' | 'data'>;

/** By their numbers on Linux. SIGINT and SIGTERM are left out, because programs end themselves with those. */
const fatalSignals: Readonly<Record<number, string>> = {
  1: 'SIGHUP',
  3: 'SIGQUIT',
  4: 'SIGILL',
  5: 'SIGTRAP',
  6: 'SIGABRT',
  7: 'SIGBUS',
  8: 'SIGFPE',
  9: 'SIGKILL',
  10: 'SIGUSR1',
  11: 'SIGSEGV',
  12: 'SIGUSR2',
  13: 'SIGPIPE',
  14: 'SIGALRM',
  24: 'SIGXCPU',
  25: 'SIGXFSZ',
  31: 'SIGSYS',
};
const signalsOfMistakes = ['SIGILL', 'SIGFPE', 'SIGSEGV'];

const mistakes = [
  // `fetch` reports a lost connection as a TypeError.
  /^(?!TypeError: (fetch failed|terminated))(Type|Reference|Range|Attribute|Name|Index|UnboundLocal)Error\b/,
  /^panic: runtime error\b|^fatal error: (concurrent map|all goroutines are asleep|sync: )/,
  /^Exception in thread .*(NullPointer|OutOfBounds|IllegalMonitorState|ConcurrentModification)Exception/,
  /segmentation fault/i,
  /^AssertionError\b|^Exception in thread .*AssertionError|\bassertion (.* )?failed/i,
];

/** How Go, Rust, C++ and PostgreSQL announce a panic. */
const panic = /^(panic|fatal error): |\bpanicked at\b|^terminate called\b|\bPANIC: /;

/** Whether a line of output announces a crash. */
export const isCrashLine = (line: string): boolean => panic.test(line) || mistakes.some((one) => one.test(line));

/** Undefined for a mechanism, and in a history of 0.12.0 or earlier unless a restart followed. */
function exitCodeOf({ data }: Exit): number | undefined {
  const { exitCode, restartedAfterCode } = Object(data) as JsonObject;
  const code = exitCode ?? restartedAfterCode;
  return typeof code === 'number' ? code : undefined;
}

/** A shell and Docker report a signal as 128 plus its number. */
export const fatalSignalOf = (exit: Exit): string | undefined => fatalSignals[(exitCodeOf(exit) ?? 0) - 128];

/** A failed assertion, an invalid access or the like. No missing resource explains it. */
export const isProgrammingError = (exit: Exit): boolean =>
  signalsOfMistakes.includes(fatalSignalOf(exit) ?? '') || mistakes.some((one) => one.test(exit.name ?? ''));

/** A fatal signal, a panic or a programming error. */
export const isFatal = (exit: Exit): boolean => fatalSignalOf(exit) !== undefined || isCrashLine(exit.name ?? '');

/** The explanation of an exit, with its signal. An ordinary line of the log is not passed off as a reason. */
export function describeExit(exit: Exit): string {
  const { name = 'no reason given' } = exit;
  const [signal, code] = [fatalSignalOf(exit), exitCodeOf(exit)];
  if (signal !== undefined) return `${signal}, ${name}`;
  const isReason = code === undefined || isCrashLine(name) || /error|exception|fatal|panic|without output/i.test(name);
  return isReason ? name : `${name} (then exit code ${code})`;
}

/** The same for two exits with the same cause. It is a hash, so that it cannot show a secret. */
export const signatureOf = (exit: Exit): string => hashLabel(0, causeOf(exit)).toString(16);

/** The explanation without times, addresses and IDs. A place in the source stays. */
function causeOf(exit: Exit): string {
  const { name = '' } = exit;
  const signal = fatalSignalOf(exit);
  // A signal may come after any line of the log.
  if (signal !== undefined && !isCrashLine(name)) return signal;
  const isPlace = (word: string): boolean => /\.[a-z]+:\d+/.test(word);
  return name
    .split(/\s+/)
    .map((word) => (isPlace(word) || !/\d/.test(word) ? word : '#'))
    .join(' ');
}
