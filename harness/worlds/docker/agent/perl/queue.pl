# Delays, reorders, throttles and holds the packets in an NFQUEUE. `network/queue.ts` has the protocol.
# In Perl because Node.js cannot open netlink sockets.
#
# The messages are those of linux/netfilter/nfnetlink_queue.h.
use strict; use Socket; use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
my ($queue) = @ARGV; my $most = 50000;
socket(my $s, 16, 3, 12) or die "no nfnetlink: $!\n";                       # AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER
bind($s, pack('SSLL', 16, 0, 0, 0)) or die "bind: $!\n";
setsockopt($s, SOL_SOCKET, 33, pack('i', 8 << 20));                         # SO_RCVBUFFORCE
setsockopt($s, 270, 5, pack('i', 1));                                       # NETLINK_NO_ENOBUFS
sub attribute { my ($type, $bytes) = @_; my $n = 4 + length $bytes; pack('SS', $n, $type) . $bytes . "\0" x (-$n & 3) }
sub message { my ($kind, $flags, $body) = @_;
  my $m = pack('CCn', 0, 0, $queue) . $body;
  send($s, pack('LSSLL', 16 + length $m, 3 << 8 | $kind, $flags, 0, 0) . $m, 0) or die "send: $!\n" }
sub configure { message(2, 5, $_[0]);                                       # with acknowledgement
  recv($s, my $r, 8192, 0); my ($len, $type, $f, $q, $p, $error) = unpack('LSSLLl', $r);
  if ($type == 2 && $error) { $! = -$error; die "no NFQUEUE in this kernel: $!\n" } }
configure(attribute(1, pack('CCn', 1, 0, 2)));                              # bind
configure(attribute(2, pack('NC', 20, 2)) . attribute(3, pack('N', 2 * $most)) # copy the IP header; queue length
  . attribute(5, pack('N', 1)) . attribute(4, pack('N', 1)));               # fail open
$| = 1;
my (%policy, %waiting, @timed, %last, %busy); my $count = 0;
sub verdict { message(1, 1, attribute(2, pack('NN', $_[1], $_[0]))) }       # 1 accepts, 0 drops
sub take { my ($id, $to, $bytes, $now) = @_;
  my ($held, $mean, $jitter, $share, $by, $rate) = @{$policy{$to} // return verdict($id, 1)};
  if ($held) { return verdict($id, 0) if $count >= $most; $count++; push @{$waiting{$to}}, $id; return }
  my $due = $now; my $delay = "$mean $jitter $rate";
  if ($rate) { $busy{$rate} = $now unless ($busy{$rate} // 0) > $now;
    return verdict($id, 0) if $busy{$rate} - $now > 1;
    $due = $busy{$rate} += $bytes / $rate }
  $due += $mean + $jitter * (2 * rand() - 1);
  if ($share && rand() < $share) { $due += $by }
  else { $due = $last{$delay} if $due < ($last{$delay} // 0); $last{$delay} = $due }
  my $at = @timed; $at-- while $at && $timed[$at - 1][0] > $due;
  splice @timed, $at, 0, [$due, $id] }
sub handle { my @fields = split ' ', $_[0]; %policy = (); %last = (); my $gone = 0;
  while (my ($to, @rest) = splice @fields, 0, 7) { $policy{$to} = \@rest }
  for my $to (grep { !($policy{$_} && $policy{$_}[0]) } keys %waiting) { for my $id (@{delete $waiting{$to}}) { verdict($id, 1); $gone++ } }
  $count -= $gone; print "$gone\n" }
my $wanted = ''; vec($wanted, fileno($s), 1) = 1; vec($wanted, fileno(STDIN), 1) = 1; my $orders = '';
while (1) {
  my $now = clock_gettime(CLOCK_MONOTONIC);
  verdict((shift @timed)->[1], 1) while @timed && $timed[0][0] <= $now;
  my $wait = @timed ? $timed[0][0] - clock_gettime(CLOCK_MONOTONIC) : undef;
  $wait = 0 if defined $wait && $wait < 0;
  next if select(my $ready = $wanted, undef, undef, $wait) <= 0;
  if (vec($ready, fileno(STDIN), 1)) { last unless sysread(STDIN, $orders, 65536, length $orders);
    handle($1) while $orders =~ s/^(.*)\n// }
  while (defined recv($s, my $bytes, 65536, 0x40)) {                        # MSG_DONTWAIT
    $now = clock_gettime(CLOCK_MONOTONIC);
    for (my $at = 0; $at + 16 <= length $bytes;) {
      my ($length, $type) = unpack('LS', substr($bytes, $at, 6)); last if $length < 16;
      my $end = $at + $length;
      if (($type & 255) == 0 && $type >> 8 == 3) {
        my ($id, $to, $size) = (undef, '', 0);
        for (my $a = $at + 20; $a + 4 <= $end;) {
          my ($n, $t) = unpack('SS', substr($bytes, $a, 4)); last if $n < 4;
          $t &= 0x3fff;
          if ($t == 1) { $id = unpack('N', substr($bytes, $a + 4, 4)) }
          if ($t == 10 && $n >= 24) { $size = unpack('n', substr($bytes, $a + 6, 2)); $to = inet_ntoa(substr($bytes, $a + 20, 4)) }
          $a += ($n + 3) & ~3 }
        take($id, $to, $size, $now) if defined $id }
      $at += ($length + 3) & ~3 } }
}
my $left = $count; verdict($_->[1], 1) for @timed;
for my $to (keys %waiting) { verdict($_, 1) for @{$waiting{$to}} }
print "$left\n";
