/**
 * Checks whether processes read the skewed clock. The patch makes its system call from inside the vDSO, so a tracer can
 * use the caller's address to distinguish it from a program that calls the kernel directly and gets the real time.
 */
import { execa } from 'execa';
import { perlProgram } from '../perl.ts';
import { vdsoRange } from './vdso.ts';

/** `unseen`: no process read the time during the observation, or they cannot be traced. */
export type ClockReading = 'skewed' | 'true' | 'unseen';

/** Returns as soon as any of the processes reads the skewed clock. */
export async function watchClock(pids: readonly number[], limitMs = 300): Promise<ClockReading> {
  const ranges = pids.flatMap((pid) => {
    const range = vdsoRange(pid);
    return range === undefined ? [] : [pid, range.low, range.high].map(String);
  });
  if (ranges.length === 0) return 'unseen';
  const { stdout } = await execa('perl', [...perlProgram('clock-watch'), String(limitMs / 1000), ...ranges], {
    reject: false,
  });
  return stdout === 'skewed' || stdout === 'true' ? stdout : 'unseen';
}
