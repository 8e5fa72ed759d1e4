#!/usr/bin/env node
/**
 * Where the process begins and ends: the only file that touches arguments, signals and exit codes.
 *
 * A signal once stops the faults, heals, writes the report and ends with 128 and the signal's number, as shells tell it: 130
 * after Ctrl-C, 143 after SIGTERM, 129 where the terminal was closed, 141 where nobody reads any more. Twice: containers are
 * removed by label and the process ends at once.
 */
import { getEventListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { exitCodes, wordsOf } from '../harness/core/util/errors.ts';
import { createScreen } from './output/screen.ts';
import { runProgram } from './program.ts';

// Each thread compiles the simulator and the targets anew, and a short suite spends a third of its processor time on that. V8 is done
// sooner when it puts fewer functions into each other, and long runs are hardly slower.
setFlagsFromString('--max-inlined-bytecode-size=100');
setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');

const interruption = new AbortController();
let interrupted: number = exitCodes.interrupted;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, interrupt);

// A reader that closes the pipe early (`| head`) has seen what it wanted. Where the terminal is gone, the report is still written.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO' || (error.code === 'EPIPE' && interruption.signal.aborted)) return;
    if (error.code !== 'EPIPE') throw error;
    // The signal of a terminal that closes may come a moment later than the end of its pipes.
    setTimeout(() => setImmediate(endUnread), 100);
  });
}

const code = await runProgram(process.argv.slice(2), {
  version: version(),
  stdout: createScreen(process.stdout, process.env),
  stderr: createScreen(process.stderr, process.env),
  variables: process.env,
  folder: process.cwd(),
  signal: interruption.signal,
});
process.exitCode = code === exitCodes.interrupted ? interrupted : code;

/** Only what would be interrupted in order has something to heal and a report to write. */
function endUnread(): void {
  const { signal } = interruption;
  if (signal.aborted) return;
  if (getEventListeners(signal, 'abort').length === 0) process.exit(0);
  interrupted = 128 + constants.signals.SIGPIPE;
  interruption.abort();
}

function interrupt(signal: 'SIGINT' | 'SIGTERM' | 'SIGHUP'): void {
  // A terminal that is closed says so itself, and its shell once more: that is nobody's impatience.
  if (signal === 'SIGHUP' && interruption.signal.aborted) return;
  interrupted = 128 + constants.signals[signal];
  if (!interruption.signal.aborted) {
    // A server has nothing to heal.
    if (process.argv[2] !== 'serve')
      process.stderr.write('\nStopping: healing faults and writing the report. Press Ctrl-C again to stop at once.\n');
    interruption.abort();
    return;
  }
  import('./running/force-cleanup.ts')
    .then(({ forceCleanup }) => forceCleanup())
    .catch((error: unknown) => process.stderr.write(`${wordsOf(error)}\n`))
    .finally(() => process.exit(interrupted));
}

/** From the package's own manifest, which lies one folder higher above the compiled file than above the source. */
function version(): string {
  for (const up of ['../package.json', '../../package.json']) {
    try {
      const manifest = JSON.parse(readFileSync(new URL(up, import.meta.url), 'utf8')) as {
        name?: string;
        version?: string;
      };
      if (manifest.name === 'pitchpole' && manifest.version !== undefined) return manifest.version;
    } catch {
      // Not there: the other one is.
    }
  }
  return '0.0.0';
}
