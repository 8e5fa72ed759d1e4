# Sends datagrams and opens connections between all pairs of nodes, and prints one line for each link.
# In Perl because Node.js cannot switch network namespaces, and starting one Node.js process in each would take too long.
#
# Input: "SETNS PORT GRACE LIMIT COPIES BYTES", then one "PID ADDRESS" line per node, then one line per sender with the
# expectation for each receiver. A refused connection counts as connected, because a packet came back.
use strict; use Socket; use Fcntl; use Time::HiRes qw(time); use Errno qw(EINPROGRESS ECONNREFUSED);
my ($setns, $port, $grace, $limit, $copies, $bytes) = split ' ', <STDIN>;
my (@nodes, @expected);
while (<STDIN>) { chomp; /\./ ? push(@nodes, [split ' ']) : push(@expected, [split ' ']) }
my (@udp, @flow, @got, @twice, @late, @newest, @seen, @first, @final, @fastest);
sub nonblocking { fcntl($_[0], F_SETFL, fcntl($_[0], F_GETFL, 0) | O_NONBLOCK) or die "fcntl: $!" }
sub enter { open(my $ns, '<', "/proc/$_[0]/ns/net") or die "namespace of $_[0]: $!";
  syscall($setns, fileno($ns), 0x40000000) == 0 or die "setns: $!" }
for my $x (0 .. $#nodes) {
  enter($nodes[$x][0]);
  socket(my $u, PF_INET, SOCK_DGRAM, 0) or die "socket: $!";
  setsockopt($u, SOL_SOCKET, SO_REUSEADDR, 1); setsockopt($u, SOL_SOCKET, 33, 16 << 20); # SO_RCVBUFFORCE
  setsockopt($u, SOL_SOCKET, 32, 16 << 20);                                 # SO_SNDBUFFORCE
  bind($u, sockaddr_in($port, inet_aton($nodes[$x][1]))) or die "bind $nodes[$x][1]: $!"; nonblocking($u);
  push @udp, $u;
}
for my $x (0 .. $#nodes) {
  enter($nodes[$x][0]);
  for my $y (0 .. $#nodes) { next if $x == $y;
    my $to = sockaddr_in($port, inet_aton($nodes[$y][1]));
    socket(my $t, PF_INET, SOCK_STREAM, 0) or die "socket: $!"; nonblocking($t);
    connect($t, $to) or $! == EINPROGRESS or $! == ECONNREFUSED or 1;
    push @flow, [$x, $y, $t, $! == ECONNREFUSED ? 1 : 0];
  }
}
# Receive while sending, or a burst would overflow the receive buffers. Ignore late datagrams from earlier probes.
sub receive { for my $u (@udp) { while (defined recv($u, my $m, 65536, 0)) {
  my ($x, $y, $t, $n, $of) = split ' ', $m; next if $of != $$; my $now = time; my $took = ($now - $t) * 1000;
  if ($seen[$x][$y]{$n}++) { $twice[$x][$y]++; next }
  $got[$x][$y]++; $first[$x][$y] //= $now; $final[$x][$y] = $now;
  if (defined $newest[$x][$y] && $n < $newest[$x][$y]) { $late[$x][$y]++ } else { $newest[$x][$y] = $n }
  $fastest[$x][$y] = $took unless defined $fastest[$x][$y] && $fastest[$x][$y] < $took } } }
for my $n (1 .. $copies) { for my $f (@flow) { my ($x, $y) = @$f;
  my $text = "$x $y " . time . " $n $$ "; $text .= 'x' x ($bytes - length $text) if $bytes > length $text;
  send($udp[$x], $text, 0, sockaddr_in($port, inet_aton($nodes[$y][1]))) } receive() if $n % 16 == 0 }
my $start = time; my $settled;
while (1) {
  receive();
  for my $f (@flow) { next if $f->[3];
    my $w = ''; vec($w, fileno($f->[2]), 1) = 1;
    if (select(undef, $w, undef, 0) > 0) {
      my $e = unpack('i', getsockopt($f->[2], SOL_SOCKET, SO_ERROR));
      $f->[3] = 1 if $e == 0 || $e == ECONNREFUSED; } }
  my $missing = 0;
  for my $f (@flow) { my $e = $expected[$f->[0]][$f->[1]];
    $missing = 1 if $e >= 1 && ($got[$f->[0]][$f->[1]] // 0) < $copies; $missing = 1 if $e == 2 && !$f->[3]; }
  my $now = time;
  $settled //= $now unless $missing;
  last if defined $settled && ($now - $settled) * 1000 >= $grace;
  last if ($now - $start) * 1000 >= $limit;
  select(undef, undef, undef, 0.002);
}
printf "%d %d %d %d %d %.3f %d %.3f\n", $_->[0], $_->[1], $got[$_->[0]][$_->[1]] // 0, $twice[$_->[0]][$_->[1]] // 0,
  $late[$_->[0]][$_->[1]] // 0, (($final[$_->[0]][$_->[1]] // 0) - ($first[$_->[0]][$_->[1]] // 0)) * 1000, $_->[3],
  $fastest[$_->[0]][$_->[1]] // -1 for @flow;
