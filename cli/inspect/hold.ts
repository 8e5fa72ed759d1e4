/**
 * Holds a replay for a debugger, and ends pitchpole when the user is done. At a breakpoint, the simulator waits for its program
 * without returning to the event loop, so this can only poll.
 *
 * It exits without closing the run: the end of a process that gdb has stopped could not be awaited. Nothing is left behind, since
 * the programs and the temporary files go with this process, as after `kill -9`.
 */
import { readFileSync, readSync } from 'node:fs';
import { isatty } from 'node:tty';
import type { Context } from '../../controller/context.ts';
import type { EventWatch } from '../../harness/core/model/world.ts';
import type { LiveProcess } from '../../harness/core/trace/inside.ts';
import { exitCodes } from '../../harness/core/util/errors.ts';
import { isLaunchedByNpm, launcherCheck } from '../launcher.ts';

export interface Hold {
  /** Returns when the debugger lets the process continue. */
  begin(debugged: LiveProcess): void;
  /** For the events of the run, which go on even if the process is idle. */
  readonly watch: EventWatch;
}

const pollMs = 50;
const eventsPerPoll = 256;

export function createHold({ stdout, variables }: Context): Hold {
  const isLauncherGone = isLaunchedByNpm(variables) ? launcherCheck() : () => false;
  // The simulator replaces it during a client's event.
  const exit = process.exit.bind(process);
  let pid: number | undefined;
  let wasAttached = false;
  function poll(): DebuggerState {
    if (pid === undefined) return 'absent';
    const state = debuggerOf(pid);
    if (isLauncherGone()) exit(exitCodes.interrupted);
    if (hasEnter()) exit(0);
    if (wasAttached && state === 'absent') {
      stdout.write('The debugger has detached, or the process has ended.\n');
      exit(0);
    }
    wasAttached = state !== 'absent';
    return state;
  }
  return {
    begin({ pid: own, whileWaiting }) {
      pid = own;
      // A listener would need the event loop. Without one, the signal ends the process.
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.removeAllListeners(signal);
      // Opening the stream makes its descriptor non-blocking.
      process.stdin.pause();
      const sleeper = new Int32Array(new SharedArrayBuffer(4));
      // The process also runs for an instant after gdb has attached.
      for (let running = 0; running < 2 || whileWaiting === undefined; Atomics.wait(sleeper, 0, 0, pollMs))
        running = poll() === 'running' ? running + 1 : 0;
      whileWaiting(poll);
    },
    watch: (_, number) => void (number % eventsPerPoll === 0 && poll()),
  };
}

type DebuggerState = 'absent' | 'stopped' | 'running';

function debuggerOf(pid: number): DebuggerState {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'latin1');
    if (/^TracerPid:\s+0$/m.test(status)) return 'absent';
    return /^State:\s+t/m.test(status) ? 'stopped' : 'running';
  } catch {
    // The process has ended.
    return 'absent';
  }
}

function hasEnter(): boolean {
  // A job in the background would be suspended for reading from its terminal.
  const [, , group, , , foreground] = readFileSync('/proc/self/stat', 'latin1').replace(/.*\) /s, '').split(' ');
  if (isatty(0) && group !== foreground) return false;
  const input = Buffer.alloc(256);
  try {
    return input.subarray(0, readSync(0, input)).includes('\n');
  } catch {
    // Nothing has been typed.
    return false;
  }
}
