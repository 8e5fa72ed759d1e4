#!/usr/bin/env node

/**
 * The process entry point, and the only file that handles arguments, signals and the exit code.
 *
 * The first signal stops the run, heals faults and writes the report. The exit code is then 128 plus the signal number:
 * 129 (terminal closed), 130 (Ctrl-C), 141 (broken pipe) or 143 (SIGTERM). A second signal removes the containers and
 * exits immediately.
 */

import { getEventListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { createScreen } from '../controller/screen.ts';
import { errorMessage, exitCodes } from '../harness/core/util/errors.ts';
import { isLaunchedByNpm, watchLauncher } from './launcher.ts';
import { runProgram } from './program.ts';

// Each thread compiles the simulator and the targets again, which takes a third of the CPU time of a short suite.
// Less inlining shortens that, and barely slows down long runs.
// Changing a flag disables Node's cache of its own compiled modules, so it is not done for commands that simulate nothing.
const command = process.argv[2] ?? 'help';
const readsFiles = command === 'check' || command === 'convert';
if (!readsFiles && command !== 'help' && !command.startsWith('-')) {
  setFlagsFromString('--max-inlined-bytecode-size=100');
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');
}
if (command === 'run') (await import('./tune-v8.ts')).tuneForSuites();

const interruption = new AbortController();
const brokenPipeExitCode = 128 + constants.signals.SIGPIPE;
let signalExitCode: number = exitCodes.interrupted;
/** A signal to the process group may arrive twice within this time, because npm and `timeout` pass on their own. */
const echoMs = isLaunchedByNpm(process.env) ? 500 : 100;
/** The simulator replaces `performance.now`. */
const now = performance.now.bind(performance);
let firstSignalAt: number | undefined;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, onSignal);
if (isLaunchedByNpm(process.env)) watchLauncher(() => interruption.abort());

// EPIPE means that the reader is gone (`| head`), and EIO that the terminal is. The report must still be written.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO') return;
    if (error.code !== 'EPIPE') throw error;
    // A closing terminal may break its pipes slightly before it sends SIGHUP.
    setTimeout(() => setImmediate(onBrokenPipe), 100).unref();
  });
}

const code = await runProgram(process.argv.slice(2), {
  version: readVersion(),
  stdout: createScreen(process.stdout, process.env),
  stderr: createScreen(process.stderr, process.env),
  variables: process.env,
  folder: process.cwd(),
  signal: interruption.signal,
});
// A command that a broken pipe cut short has not passed.
const wasCutShort = code === exitCodes.interrupted || (code === 0 && signalExitCode === brokenPipeExitCode);
process.exitCode = wasCutShort ? signalExitCode : code;
// A driver that the config has left open would keep the process alive.
if (['run', 'replay', 'inspect', 'debug'].includes(command)) setTimeout(exitAfterOutput, 10_000).unref();

function exitAfterOutput(): void {
  process.stdout.write('', () => process.stderr.write('', () => process.exit()));
}

/** Stops a command that can be interrupted. Any other command runs to its end and keeps its own exit code. */
function onBrokenPipe(): void {
  const { signal } = interruption;
  if (signal.aborted || getEventListeners(signal, 'abort').length === 0) return;
  signalExitCode = brokenPipeExitCode;
  interruption.abort();
}

function onSignal(signal: 'SIGINT' | 'SIGTERM' | 'SIGHUP'): void {
  // A closed terminal and its shell each send SIGHUP. That is not a request to exit immediately.
  if (signal === 'SIGHUP' && interruption.signal.aborted) return;
  signalExitCode = 128 + constants.signals[signal];
  if (firstSignalAt === undefined) {
    firstSignalAt = now();
    // These commands have no faults to heal.
    if (!['serve', 'record', 'inspect', 'debug'].includes(command) && !readsFiles)
      process.stderr.write('\nStopping: healing faults and writing the report. Press Ctrl-C again to stop at once.\n');
    interruption.abort();
    return;
  }
  if (now() - firstSignalAt < echoMs) return;
  import('./force-cleanup.ts')
    .then(({ forceCleanup }) => forceCleanup())
    .catch((error: unknown) => process.stderr.write(`${errorMessage(error)}\n`))
    .finally(() => process.exit(signalExitCode));
}

function readVersion(): string {
  const path = import.meta.url.endsWith('.ts') ? '../package.json' : '../../package.json';
  return (JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8')) as { version: string }).version;
}
