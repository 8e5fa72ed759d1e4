/** Tells a crash from an exit that the program chose, by its exit code and the line of output that explains it. */

import type { NodeEvent, NodeId } from '../model/types.ts';
import type { Anomaly } from '../model/verdict.ts';
import { hashLabel } from '../util/random.ts';

/** The parts of a `crashed` event that describe the exit. */
export type Exit = Pick<NodeEvent, 'name' | 'data'>;

/** The data of a program's `crashed` event. */
export type ExitDetails = {
  readonly exitCode?: number;
  /** In place of `exitCode`, if the restart policy starts the node again. */
  readonly restartedAfterCode?: number;
  /** With a restart: the other nodes and helpers that it has talked to, and `stubs`. Absent before 0.14.0. */
  readonly talksTo?: readonly NodeId[];
  /** The event's name is an error that ended the program, and not one that it had only logged. */
  readonly isUncaught?: true;
  /** The innermost function in the stack trace of that error. */
  readonly function?: string;
  /** The name of the process that died, if that was not the node's main process. */
  readonly process?: string;
};

export const detailsOf = ({ data }: Exit): ExitDetails => Object(data);

/** In `talksTo`, all stubs. */
export const stubsName = 'stubs';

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
  /^(?!TypeError: (fetch failed|terminated))(Type|Reference|Range|Attribute|Name|Index|Key|UnboundLocal)Error\b/,
  /^panic: runtime error\b|^fatal error: (concurrent map|all goroutines are asleep|sync: )/,
  /^Exception in thread .*(NullPointer|OutOfBounds|IllegalMonitorState|ConcurrentModification)Exception/,
  /segmentation fault/i,
  /^AssertionError\b|^Exception in thread .*AssertionError|\bassertion (.* )?failed/i,
];

/** How Go, Rust, C++ and PostgreSQL announce a panic. */
const panic = /^(panic|fatal error): |\bpanicked at\b|^terminate called\b|\bPANIC: /;

/** Whether a line of output announces a crash. */
export const isCrashLine = (line: string): boolean => panic.test(line) || mistakes.some((one) => one.test(line));

/** The class of an error, as Node.js, Python, Java, .NET, PHP and Ruby print it, or a handler of uncaught errors. */
const errorClass =
  /^(?:Exception in thread ".*?" |Caused by: |.{0,200}?\b(?:[Uu]ncaught|[Uu]nhandled).{0,40}?)?(?:[\w$]+[.\\])*([A-Z]\w*(?:Error|Exception))\b|\((?:\w+::)*(\w+Error)\)$/;
/** Programs throw these when they give up, whatever the reason. */
const generalClasses = ['RuntimeError', 'RuntimeException', 'AggregateError', 'StandardError'];
/** How errors and their messages speak of something outside the program. Drivers have too many classes to list. */
const outside = [
  /connect|socket|network|host|address|dns|pipe|channel|stream|transport|protocol|ssl|tls|http|url|fetch|rpc/i,
  /time.?out|timed|deadline|expire|retr(y|ies)|abort|cancel|interrupt|terminat|shut|clos(ed|ing)|reset|refus|lost|gone/i,
  /unavailable|not.?available|reach|not.?ready|health|upstream|depend|remote|peer|leader|lease|quorum|session|cluster/i,
  /server|service|client|request|response|reply|database|sql|query|driver|pool|broker|operational|interface|read.?only/i,
  /redis|mongo|postgres|psycopg|prisma|sequelize|kafka|amqp|nats|etcd|axios|unexpected end|incomplete/i,
  /(IO|OS|EOF|DB|API|Api)(Error|Exception)|\bE[A-Z_]{4,}\b/,
];

/** Whether a line begins an error of a particular class, such as `ValueError: no such index`. */
export function isNamedError(line: string): boolean {
  const [, first, last] = errorClass.exec(line) ?? [];
  const name = first ?? last;
  return name !== undefined && !generalClasses.includes(name);
}

/** Undefined for a mechanism, and in a history of 0.12.0 or earlier unless a restart followed. */
const exitCodeOf = (exit: Exit): number | undefined => detailsOf(exit).exitCode ?? detailsOf(exit).restartedAfterCode;

/** A shell and Docker report a signal as 128 plus its number. */
export const fatalSignalOf = (exit: Exit): string | undefined => fatalSignals[(exitCodeOf(exit) ?? 0) - 128];

/** A failed assertion, an invalid access or the like. No missing resource explains it. */
export const isProgrammingError = (exit: Exit): boolean =>
  signalsOfMistakes.includes(fatalSignalOf(exit) ?? '') || mistakes.some((one) => one.test(exit.name ?? ''));

/** A fatal signal, a panic, a programming error, or an uncaught error that nothing outside the program explains. */
export const isFatal = (exit: Exit): boolean =>
  fatalSignalOf(exit) !== undefined || isCrashLine(exit.name ?? '') || isOwnError(exit);

function isOwnError(exit: Exit): boolean {
  const { name = '' } = exit;
  return detailsOf(exit).isUncaught === true && isNamedError(name) && !outside.some((words) => words.test(name));
}

/** The explanation of an exit, with its signal. An ordinary line of the log is not passed off as a reason. */
export function describeExit(exit: Exit): string {
  const { name = 'no reason given' } = exit;
  const [signal, code] = [fatalSignalOf(exit), exitCodeOf(exit)];
  const { process } = detailsOf(exit);
  if (signal !== undefined) return `${signal}${process === undefined ? '' : ` in its process \`${process}\``}, ${name}`;
  if (code === 0 && detailsOf(exit).isUncaught) return `${name} (then exit code 0)`;
  return code === undefined || isReason(name) ? name : `${name} (then exit code ${code})`;
}

const isReason = (line: string): boolean =>
  isCrashLine(line) || /error|exception|fatal|panic|without output/i.test(line);

/** The same for two exits with the same cause. It is a hash, so that it cannot show a secret. */
export const signatureOf = (exit: Exit): string => hashLabel(0, causeOf(exit)).toString(16);

const crashPrefix = 'crash/';

/** The fields of an anomaly that name a crash. `knownFailures` takes the ID. */
export function identityOfCrash(signature: string): { id: string; signature: string } {
  const unsigned = Number.parseInt(signature, 16) >>> 0;
  return { id: `${crashPrefix}${unsigned.toString(16).padStart(8, '0')}`, signature };
}

/** Timing decides whether a crash is `node-crashed` or `no-recovery`. */
export const isCrash = ({ name, id }: Pick<Anomaly, 'name' | 'id'>): boolean =>
  name === 'node-crashed' || id?.startsWith(crashPrefix) === true;

/** The explanation without times, addresses and IDs. A place in the source stays, and the function is added. */
function causeOf(exit: Exit): string {
  const { name = '' } = exit;
  const signal = fatalSignalOf(exit);
  const { process } = detailsOf(exit);
  // A signal may come after any line of the log.
  if (signal !== undefined && !isCrashLine(name)) return [signal, process ?? []].flat().join(' ');
  // That line may be what a supervisor has said about an earlier worker.
  if (process !== undefined && signal !== 'SIGABRT') return `${signal} ${process}`;
  const isPlace = (word: string): boolean => /\.[a-z]+:\d+/.test(word);
  const words = name.split(/\s+/).map((word) => (isPlace(word) || !/\d/.test(word) ? word : '#'));
  return [words, detailsOf(exit).function ?? []].flat().join(' ');
}
