/**
 * Finds the first process of a container that is being started. The runtime creates it, sets up its mounts and its network, and only
 * then lets it execute the image's command. The engine names the process only after that.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { unless } from '../files/confined.ts';
import { allPids } from '../processes.ts';

const pollIntervalMs = 4;
const PF_FORKNOEXEC = 0x40;

/** Call it before the start. Resolves to undefined if it is aborted first. */
export async function findFirstProcess(container: string, signal: AbortSignal): Promise<number | undefined> {
  const earlier = new Set(allPids());
  while (!signal.aborted) {
    const found = allPids().find((pid) => !earlier.has(pid) && isFirstOf(container, pid));
    if (found !== undefined) return found;
    await sleep(pollIntervalMs);
  }
  return undefined;
}

/** Whether the process still runs the code of the runtime that forked it. */
export function isBeforeCommand(pid: number): boolean {
  const stat = read(pid, 'stat');
  const fieldsAfterName = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const flags = Number(fieldsAfterName[6]);
  return (flags & PF_FORKNOEXEC) !== 0;
}

const isFirstOf = (container: string, pid: number): boolean =>
  read(pid, 'cgroup').includes(container) && /^NSpid:.*\s1$/m.test(read(pid, 'status'));

/** Empty if the process is gone. */
const read = (pid: number, file: string): string =>
  unless(['ENOENT', 'ESRCH'], () => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? '';
