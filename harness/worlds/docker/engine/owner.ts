/**
 * Identifies the process that created a resource, so that a later process can distinguish leftovers from runs in
 * progress. Process ids are reused, so the label includes the start time.
 */
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';

export const owner = (): string => `${hostname()}:${process.pid}:${startOf(process.pid) ?? 0}`;

/** `unknown` if the owner ran on another host or the label is malformed. */
export function ownerStatus(label: string): 'alive' | 'dead' | 'unknown' {
  const [host, pid, start] = splitOwner(label);
  if (host !== hostname() || pid === undefined) return 'unknown';
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return 'dead';
  }
  const now = startOf(pid);
  return now === undefined || start === 0 || now === start ? 'alive' : 'dead';
}

export function splitOwner(label: string): [host: string | undefined, pid: number | undefined, start: number] {
  const match = /^(.*):(\d+):(\d+)$/.exec(label);
  return match === null ? [undefined, undefined, 0] : [match[1], Number(match[2]), Number(match[3])];
}

/** The start time in clock ticks after boot, from proc(5). Undefined on systems without /proc. */
function startOf(pid: number): number | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The process name may contain spaces and parentheses, so count fields from the last parenthesis.
    return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]);
  } catch {
    return undefined;
  }
}
