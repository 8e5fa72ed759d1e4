/** Measures the CPU time of this thread and of the processes that it has started. Unlike real time, it does not grow on a busy host. */
import fs from 'node:fs';

// Captured before the simulator can replace them.
const { readFileSync } = fs;
const cpuUsage = process.cpuUsage.bind(process);
const { bigint: realNanos } = process.hrtime;

export const realMs = (): number => Number(realNanos()) / 1e6;

/** Returns a function that gives the milliseconds so far. A process counts only as far as a call has seen it. */
export function startCpuClock(): () => number {
  const threadAtStart = schedulerMs('thread-self');
  if (threadAtStart === undefined) return startProcessClock();
  const before = new Map(descendantsOf('thread-self').map((pid) => [pid, schedulerMs(pid) ?? 0]));
  const seen = new Map<string, number>();
  return () => {
    for (const pid of descendantsOf('thread-self')) {
      const used = (schedulerMs(pid) ?? 0) - (before.get(pid) ?? 0);
      seen.set(pid, Math.max(used, seen.get(pid) ?? 0));
    }
    const own = (schedulerMs('thread-self') ?? threadAtStart) - threadAtStart;
    return [...seen.values()].reduce((sum, used) => sum + used, own);
  };
}

/** Without Linux's `/proc`, only the time of all threads together is known. One of them cannot have used more than the real time. */
function startProcessClock(): () => number {
  const [usage, startedAt] = [cpuUsage(), realMs()];
  return () => {
    const { user, system } = cpuUsage(usage);
    return Math.min((user + system) / 1000, realMs() - startedAt);
  };
}

function schedulerMs(task: string): number | undefined {
  const nanoseconds = Number.parseInt(readProc(`${task}/schedstat`), 10);
  return Number.isNaN(nanoseconds) ? undefined : nanoseconds / 1e6;
}

/** The real processes of a simulation have one thread each. */
function descendantsOf(task: string): string[] {
  const children = readProc(`${task}/children`).match(/\d+/g) ?? [];
  return children.flatMap((pid) => [pid, ...descendantsOf(`${pid}/task/${pid}`)]);
}

/** Empty if the process has ended, or this is not Linux. */
function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'latin1');
  } catch {
    return '';
  }
}
