/** Finds a container's processes on the host by their PID namespace, signals them, and checks their state. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** All processes in the same container as `first`, including `first`. */
export function containerPids(first: number): number[] {
  const namespace = namespaceOf(first);
  if (namespace === undefined) return [];
  return allPids().filter((pid) => namespaceOf(pid) === namespace);
}

export const allPids = (): number[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);

function namespaceOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/pid`);
  } catch {
    return undefined;
  }
}

/** The state as in proc(5), such as `R`, `S` or `T`, or undefined if the process does not exist. */
export function stateOf(pid: number): string | undefined {
  try {
    return parseState(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return undefined;
  }
}

/** When the process started, which tells it from a later one with its ID. Undefined if it is gone. */
export function startTimeOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // After the name, which may contain anything, come the fields from 3 (the state) on. The start time is field 22.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return isGone(fields[0]) ? undefined : fields[22 - 3];
  } catch {
    return undefined;
  }
}

export const parseState = (status: string): string | undefined => /^State:\s*(\S)/m.exec(status)?.[1];

/** Sends a signal, unless the process has already exited. */
export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** Waits until every process is in the expected state. Returns those that do not reach it in time. */
export async function waitForState(
  pids: readonly number[],
  isExpected: (state: string | undefined) => boolean,
  limitMs = 2000,
): Promise<number[]> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    const pending = pids.filter((pid) => !isExpected(stateOf(pid)));
    if (pending.length === 0 || performance.now() > deadline) return pending;
    await sleep(2);
  }
}

/** A stopped process that is being traced is in state `t`. */
export const isStopped = (state: string | undefined): boolean => state === 'T' || state === 't';
export const isAwake = (state: string | undefined): boolean => state !== undefined && !isStopped(state);
/** A zombie counts as gone: it no longer runs, and its parent may be slow to reap it. */
export const isGone = (state: string | undefined): boolean => state === undefined || state === 'Z' || state === 'X';

/** An exiting process loses its memory and network shortly before it counts as gone. */
export const isDying = async (pid: number): Promise<boolean> => (await waitForState([pid], isGone, 200)).length === 0;

/** Runs `action`. Returns undefined if it fails because the node's main process has just exited. */
export async function unlessGone<T>(pid: number | undefined, action: () => Promise<T>): Promise<T | undefined> {
  try {
    return await action();
  } catch (error) {
    if (pid === undefined || !(await isDying(pid))) throw error;
    return undefined;
  }
}
