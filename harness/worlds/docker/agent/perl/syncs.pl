# Delays and fails the syncs of processes. `disk/syncs.ts` has the protocol.
# In Perl because Node.js cannot call ptrace(2).
#
# The kernel reports a failure once per open file and then treats the pages as clean. For each file whose sync failed,
# %lost holds the descriptors that have not yet seen the error. If writes may be invisible to the tracer (a shared
# mapping, io_uring), no data is dropped.
use strict; use Ptrace; use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
my %sync = map { $_ => 1 } 74, 75, 277, 306, 162, 26;       # fsync fdatasync sync_file_range syncfs sync msync
# write pwrite64 writev pwritev pwritev2 sendfile ftruncate fallocate splice copy_file_range: index of the fd argument
my %write = (1 => 0, 18 => 0, 20 => 0, 296 => 0, 328 => 0, 40 => 0, 77 => 0, 285 => 0, 275 => 2, 326 => 2);
my %close = (3 => 0, 33 => 1, 292 => 1, 436 => -1);         # close dup2 dup3 close_range
# truncate ftruncate rename rmdir link unlink symlink unlinkat renameat linkat symlinkat renameat2
my %metadata = map { $_ => 1 } 76, 77, 82, 84, 86, 87, 88, 263, 264, 265, 266, 316;
my ($delay, $writes, $slow_metadata, $syncs, $refused, $empty, @instead, %answer, @held) = (0, 0, 0, 0, 0, 0);
my (%process, %durable, %lost);
seize_all(@ARGV);
sub process { my ($tid) = @_;
  $process{$tid} //= do { open(my $f, '<', "/proc/$tid/status") or return $tid; my ($id) = map { /^Tgid:\s+(\d+)/ } <$f>; $id // $tid } }
sub file { my @at = stat "/proc/$_[0]/fd/$_[1]"; @at && -f _ ? "$at[0]:$at[1]" : '' }
sub durable { my ($tid, $fd) = @_;
  $durable{process($tid)}{$fd} //= do { open(my $f, '<', "/proc/$tid/fdinfo/$fd") or return 0;
    my ($flags) = map { /^flags:\s+(\d+)/ } <$f>; oct($flags // 0) & 010000 ? 1 : 0 } }
sub processes { my %all = map { process($_) => 1 } keys %traced; keys %all }
sub unseen { my ($inode) = $_[0] =~ /:(\d+)/;
  for my $pid (processes()) {
    return 1 if grep { (readlink($_) // '') =~ /io_uring/ } glob "/proc/$pid/fd/*";
    open(my $f, '<', "/proc/$pid/maps") or next;
    return 1 if grep { /^\S+ .w.s \S+ \S+ $inode\s/ } <$f> }
  0 }
sub lose { my ($tid, $fd) = @_; my $id = file($tid, $fd) or return; my %pending;
  for my $pid (processes()) { my @open = map { m{(\d+)$} } glob "/proc/$pid/fd/*"; return if @open > 1000;
    $pending{"$pid $_"} = 1 for grep { file($pid, $_) eq $id } @open }
  delete $pending{process($tid) . " $fd"}; $lost{$id} = \%pending }
sub refuse { my ($tid, $with) = @_; $refused++; answer($tid, $with) }
sub answer { my ($tid, $with) = @_; $answer{$tid} = $with; ptrace($POKE, $tid, 120, -1) }
sub enter { my ($tid, $fd, $is_write) = @_; $syncs++;       # $fd is set only for an fsync
  my $id = defined $fd && %lost ? file($tid, $fd) : '';
  # A write cannot be acknowledged without performing it.
  my ($way) = grep { !($is_write && $_->[1] == 0) && rand() < $_->[0] } @instead;
  if ($lost{$id} && delete $lost{$id}{process($tid) . " $fd"}) { refuse($tid, -5) }
  elsif ($way) { refuse($tid, $way->[1]); lose($tid, $fd) if $way->[1] < 0 && defined $fd && !$lost{$id} }
  elsif ($lost{$id}) { if (unseen($id)) { delete $lost{$id} } else { $empty++; answer($tid, 0) } }
  hold($tid) }
sub hold { my ($tid) = @_;
  return go($tid) unless $delay;
  my $due = clock_gettime(CLOCK_MONOTONIC) + $delay;
  my $at = @held; $at-- while $at && $held[$at - 1][0] > $due; splice @held, $at, 0, [$due, $tid] }
sub stopped { my ($tid, $signal, $event) = @_;
  (%process, %durable) = () if $event == 4;                 # exec closes descriptors
  return if passed($tid, $signal, $event);
  my ($op, undef, $call, @with) = call_of($tid);
  if ($op == 1) {
    return enter($tid, $call == 74 || $call == 75 ? $with[0] & 0xffffffff : undef) if $sync{$call};
    if (defined(my $at = $write{$call})) { my $fd = $with[$at] & 0xffffffff;
      delete $lost{file($tid, $fd)} if %lost;
      return enter($tid, undef, 1) if $writes && (durable($tid, $fd) || $call == 328 && $with[5] & 6) }   # RWF_DSYNC RWF_SYNC
    elsif (defined($at = $close{$call})) { my $pid = process($tid);
      if ($at < 0) { delete $durable{$pid} }
      else { my $fd = $with[$at] & 0xffffffff; delete $durable{$pid}{$fd}; delete $_->{"$pid $fd"} for values %lost } }
    return hold($tid) if $slow_metadata && $metadata{$call} }
  ptrace($POKE, $tid, 80, delete $answer{$tid}) if $op == 2 && defined $answer{$tid};
  go($tid) }
my $wanted = ''; vec($wanted, fileno(STDIN), 1) = 1; my ($orders, $until) = ('');
while (1) {
  my $now = clock_gettime(CLOCK_MONOTONIC);
  go((shift @held)->[1]) while @held && ($held[0][0] <= $now || defined $until);
  last if defined $until && ($now > $until || !%answer);
  my ($tid, $signal, $event) = next_stop();
  if ($tid) {
    if (defined $signal) { stopped($tid, $signal, $event) }
    else { delete $answer{$tid}; delete $process{$tid}; delete $durable{$tid}; @held = grep { $_->[1] != $tid } @held }
    next }
  next if select(my $ready = $wanted, undef, undef, 0.002) <= 0;
  next if defined $until;
  if (!sysread(STDIN, $orders, 4096, length $orders)) { ($delay, @instead) = (0); $until = $now + 0.5; next }
  while ($orders =~ s/^(.*)\n//) { ($delay, $writes, $slow_metadata, my @pairs) = map { $_ + 0 } split / /, $1; @instead = ();
    push @instead, [splice @pairs, 0, 2] while @pairs;
    printf "%d %d %d %d\n", scalar keys %traced, $syncs, $refused, $empty }
}
