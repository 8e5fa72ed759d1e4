/**
 * Whether processes read the clock that was bent for them. The code that bends it lies in the vDSO and asks the kernel from there; so a
 * tracer sees by where the question comes from whether a program goes that way, or asks the kernel itself and keeps true time.
 */
import { execa } from 'execa';
import { isGone, stateOf } from '../processes.ts';
import { tracing } from '../ptrace.ts';
import { vdsoRange } from './vdso.ts';

/** `unseen`: none of them asked for the time while we looked, or they cannot be traced. */
export type ClockReading = 'bent' | 'true' | 'unseen';

/** Returns as soon as one of them has read the bent clock. */
export async function watchClock(pids: readonly number[], limitMs = 300): Promise<ClockReading> {
  const ranges = pids.flatMap((pid) => {
    // Of several, some may have ended by now.
    if (pids.length > 1 && isGone(stateOf(pid))) return [];
    const { low, high } = vdsoRange(pid);
    return [pid, low, high].map(String);
  });
  const { stdout } = await execa('perl', ['-e', script, String(limitMs / 1000), ...ranges], { reject: false });
  return stdout === 'bent' || stdout === 'true' ? stdout : 'unseen';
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
  # clock_gettime of CLOCK_REALTIME or its coarse sister, gettimeofday, time
  if ($op == 1 && ($call == 228 && ($clock == 0 || $clock == 5) || $call == 96 || $call == 201)) {
    if (grep { $from >= $low[$_] && $from < $high[$_] } 0 .. $#low) { print 'bent'; exit }
    $until += $limit unless $true++ }                       # others of its threads may go the other way
  go($tid) }
print $true ? 'true' : 'unseen';
`;
