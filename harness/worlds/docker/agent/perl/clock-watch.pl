# Prints whether processes read the time through the vDSO ("skewed"), from the kernel ("true") or not at all ("unseen").
# In Perl because Node.js cannot call ptrace(2).
use strict; use Ptrace; use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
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
