/**
 * Checks whether processes read the skewed clock. The patch makes its system call from inside the vDSO, so a tracer can
 * use the caller's address to distinguish it from a program that calls the kernel directly and gets the real time.
 */
import { execa } from 'execa';
import { tracing } from '../ptrace.ts';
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
  const { stdout } = await execa('perl', ['-e', script, String(limitMs / 1000), ...ranges], { reject: false });
  return stdout === 'skewed' || stdout === 'true' ? stdout : 'unseen';
}

const script = `${tracing}
my ($limit, @range) = @ARGV; my (@pid, @low, @high, $true);
while (@range) { my ($pid, $low, $high) = splice @range, 0, 3; push @pid, $pid; push @low, $low; push @high, $high }
seize_all(@pid);
my $until = clock_gettime(CLOCK_MONOTONIC) + $limit;
while (clock_gettime(CLOCK_MONOTONIC) < $until) {
  my ($tid, $signal, $event) = next_stop();
  if (!$tid) { select(undef, undef, undef, 0.001); next }
  next if !defined $signal || passed($tid, $signal, $event);
  my ($op, $from, $call, $clock) = call_of($tid);
  # clock_gettime of CLOCK_REALTIME or CLOCK_REALTIME_COARSE, gettimeofday, time
  if ($op == 1 && ($call == 228 && ($clock == 0 || $clock == 5) || $call == 96 || $call == 201)) {
    if (grep { $from >= $low[$_] && $from < $high[$_] } 0 .. $#low) { print 'skewed'; exit }
    $until += $limit unless $true++ }                       # other threads may still use the vDSO
  go($tid) }
print $true ? 'true' : 'unseen';
`;
