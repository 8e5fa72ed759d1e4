/** Runs a command in a process group of its own, so that it can be stopped together with everything that it started. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Command } from './pieces.ts';

export interface GroupOptions {
  /** The file descriptor for both output streams. */
  readonly log: number;
  readonly env: NodeJS.ProcessEnv;
  /** Sends SIGTERM to the group, and SIGKILL after `grace` milliseconds. */
  readonly signal: AbortSignal;
  readonly grace: number;
}

/**
 * Starts a watchdog in the group and then becomes the command. The pipe on descriptor 3 closes if this process dies, even by
 * SIGKILL, and the watchdog then stops the group.
 */
const withWatchdog = `(trap '' TERM; read -r _ <&3; kill -TERM 0; sleep "$0"; kill -KILL 0) & exec "$@" 3<&-`;

/** Returns the exit code, or the name of the signal that ended the command. No process of the group survives. */
export async function runInGroup(
  command: Command,
  { log, env, signal, grace }: GroupOptions,
): Promise<number | string> {
  const args = ['-c', withWatchdog, String(Math.ceil(grace / 1000)), process.execPath, ...command];
  const child = spawn('sh', args, { detached: true, env, stdio: ['ignore', log, log, 'pipe'] });
  let killer: NodeJS.Timeout | undefined;
  const stop = (): void => {
    signalGroup(child.pid, 'SIGTERM');
    killer = setTimeout(() => signalGroup(child.pid, 'SIGKILL'), grace);
  };
  signal.addEventListener('abort', stop);
  try {
    const [code, signalName] = (await once(child, 'exit')) as [number, null] | [null, string];
    return code ?? signalName;
  } finally {
    signal.removeEventListener('abort', stop);
    clearTimeout(killer);
    signalGroup(child.pid, 'SIGKILL');
    child.stdio[3]?.destroy();
  }
}

function signalGroup(leader: number | undefined, signal: NodeJS.Signals): void {
  try {
    if (leader !== undefined) process.kill(-leader, signal);
  } catch (error) {
    // ESRCH means that the group is already empty.
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
