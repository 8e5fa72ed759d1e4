/** Measures wall time and CPU time. CPU time can be higher, because it includes the garbage collector's threads. */
export function timed<T>(work: () => T): { ms: number; cpuMs: number; result: T } {
  const before = process.cpuUsage();
  const start = performance.now();
  const result = work();
  const ms = performance.now() - start;
  const { user, system } = process.cpuUsage(before);
  return { ms, cpuMs: (user + system) / 1000, result };
}
