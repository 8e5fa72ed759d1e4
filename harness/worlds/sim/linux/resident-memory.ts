/**
 * Measures the memory that a container's cgroup could not reclaim: the anonymous pages that its real processes have touched.
 * Reserved addresses and the pages of files do not count. The program cannot notice the measurement.
 */
import { readFileSync } from 'node:fs';

/**
 * In bytes.
 *
 * @param exactFrom a result up to this size may be too high, because that is much quicker to find
 */
export function residentMemory(pids: readonly number[], exactFrom: number): number {
  const total = (sizeOf: (pid: number) => number): number => pids.reduce((sum, pid) => sum + sizeOf(pid), 0);
  const atMost = total(upperBoundOf);
  return atMost <= exactFrom ? atMost : total(shareOf);
}

/** It includes mapped files of the simulated disk, and all pages that the process shares with its parent. */
function upperBoundOf(pid: number): number {
  const status = readProc(pid, 'status');
  return bytesIn(status, /^RssAnon:\s*(\d+)/m) + bytesIn(status, /^RssShmem:\s*(\d+)/m);
}

/** A page that several processes have is divided among them. */
function shareOf(pid: number): number {
  let sum = 0;
  for (const mapping of readProc(pid, 'smaps').split(/^(?=[\da-f]+-)/m)) {
    const share = bytesIn(mapping, /^Pss:\s*(\d+)/m);
    const isSharedAnonymous = mapping.includes('/dev/zero (deleted)');
    sum += isSharedAnonymous ? share : Math.min(share, bytesIn(mapping, /^Anonymous:\s*(\d+)/m));
  }
  return sum;
}

const bytesIn = (text: string, kilobytes: RegExp): number => 1024 * Number(kilobytes.exec(text)?.[1] ?? 0);

/** Empty if the process has just exited. */
function readProc(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return '';
  }
}
