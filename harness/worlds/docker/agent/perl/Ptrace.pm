# Helpers around ptrace(2), which Node.js cannot call, with x86-64 system call numbers. Threads are seized instead of
# attached, so that a process that a nemesis pauses stays paused (PTRACE_LISTEN). When a tracer exits, the kernel
# detaches its threads.
#
# `seize` traces a thread. `go` continues it to the next system call. `next_stop` returns thread, signal and event, or
# nothing if no thread has stopped. `passed` handles stops that are not system calls. `call_of` returns the phase (1
# entry, 2 exit), the caller's address, the call number and the arguments.
package Ptrace;
use strict; use Errno qw(ESRCH); use Exporter qw(import);
our @EXPORT = qw($POKE %traced ptrace go seize_all next_stop passed call_of);
our ($SYSCALL, $SEIZE, $INTERRUPT, $LISTEN, $INFO, $POKE) = (24, 0x4206, 0x4207, 0x4208, 0x420e, 6);
our %traced; $| = 1; $SIG{CHLD} = sub {};
sub ptrace { syscall(101, $_[0] + 0, $_[1] + 0, $_[2] + 0, $_[3]) }    # the last argument may be an output
sub go { ptrace($SYSCALL, $_[0], 0, ($_[1] // 0) + 0) }
sub seize { my ($tid) = @_; return if $traced{$tid};
  if (ptrace($SEIZE, $tid, 0, 1 | 2 | 4 | 8 | 16) < 0) { return if $! == ESRCH; die "ptrace: $!\n" }
  $traced{$tid} = 1; ptrace($INTERRUPT, $tid, 0, 0) }
sub seize_all { for my $pid (@_) { for (1 .. 3) { seize($_) for map { m{(\d+)$} } glob "/proc/$pid/task/*" } } }
sub next_stop { my $status = pack('i', 0);
  my $tid = syscall(61, -1, $status, 0x40000001, 0);        # wait4, WNOHANG and __WALL
  return if $tid <= 0; my $word = unpack('i', $status);
  if (($word & 0x7f) != 0x7f) { delete $traced{$tid}; return ($tid) }  # the thread has exited
  $traced{$tid} = 1; ($tid, ($word >> 8) & 0xff, $word >> 16) }
sub passed { my ($tid, $signal, $event) = @_;
  if ($event == 128 && $signal >= 19 && $signal <= 22) { ptrace($LISTEN, $tid, 0, 0) }
  elsif ($event) { go($tid) }
  elsif ($signal != (5 | 0x80)) { go($tid, $signal) }
  else { return 0 }
  1 }
sub call_of { my $info = "\0" x 88; ptrace($INFO, $_[0], 88, $info); unpack('C x7 Q x8 Q7', $info) }
1;
