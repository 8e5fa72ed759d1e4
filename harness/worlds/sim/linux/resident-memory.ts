/**
 * Measures the memory that a container's cgroup could not reclaim: the anonymous pages that its real processes have touched,
 * and its shared memory. Reserved addresses and the pages of files do not count. The program cannot notice the measurement.
 */
import { readFileSync, statSync } from 'node:fs';
import type { Link } from './link/link.ts';
import { pageSize } from './x86-64.ts';

/** `SHARED_MEMORY_DESCRIPTOR` in `mailbox.h`. */
const sharedMemory = 1;

/**
 * In bytes.
 *
 * @param exactFrom a result up to this size may be too high, because that is much quicker to find
 */
export function residentMemory(link: Link, exactFrom: number): number {
  const shared = 512 * (statSync(link.pathOf(sharedMemory), { throwIfNoEntry: false })?.blocks ?? 0);
  const total = (sizeOf: (pid: number) => number): number =>
    link.pids().reduce((sum, pid) => sum + sizeOf(pid), shared);
  const atMost = total(upperBoundOf);
  return atMost <= exactFrom ? atMost : total(shareOf);
}

/** It includes all pages that the process shares with its parent. `status` has the same figure, but is far slower to read. */
function upperBoundOf(pid: number): number {
  const [, resident = 0, ofFiles = 0] = readProc(pid, 'statm').split(' ').map(Number);
  return pageSize * (resident - ofFiles);
}

/** A page that several processes have is divided among them. */
const shareOf = (pid: number): number =>
  1024 * Number(/^Pss_Anon:\s*(\d+)/m.exec(readProc(pid, 'smaps_rollup'))?.[1] ?? 0);

/** Empty if the process has just exited. */
function readProc(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return '';
  }
}
