# Copies TCP packets from the run's bridge, and holds those in an NFQUEUE until they get a verdict. `calls/tap.ts` has the protocol.
# In Perl because Node.js can open neither packet sockets nor netlink sockets.
#
# The constants are those of linux/if_packet.h, linux/filter.h and linux/netfilter/nfnetlink_queue.h.
use strict;
my ($setns, $gettime, $engine, $interface, $queue) = @ARGV;
sub enter { open(my $ns, '<', "/proc/$_[0]/ns/net") or die "cannot open the network namespace: $!\n";
  syscall($setns + 0, fileno($ns), 0) == 0 or die "cannot enter the network namespace: $!\n" }
sub clock { my $time = "\0" x 16; syscall($gettime + 0, $_[0] + 0, $time); my ($s, $ns) = unpack('qq', $time); $s * 1000000000 + $ns }

open(my $home, '<', '/proc/self/ns/net') or die "namespace: $!\n";
sub leave { syscall($setns + 0, fileno($home), 0) }
enter($engine);
socket(my $tap, 17, 2, 0) or die "no packet sockets: $!\n";                 # AF_PACKET, SOCK_DGRAM; deaf until it is bound
leave();
my $name = pack('Z16 x24', $interface);
ioctl($tap, 0x8933, $name) or die "cannot find the bridge $interface: $!\n"; # SIOCGIFINDEX
my $index = unpack('x16 i', $name);
my $filter = pack('(SCCL)*',
  0x30, 0, 0, 9,   0x15, 0, 14, 6,                                          # only TCP,
  0x30, 0, 0, 15,  0x15, 12, 0, 1,  0x30, 0, 0, 19,  0x15, 10, 0, 1,        # not from or to the gateway (the clients),
  0x30, 0, 0, 33,  0x45, 7, 0, 7,                                           # with SYN, FIN or RST,
  0x30, 0, 0, 32,  0x54, 0, 0, 0xf0,  0x74, 0, 0, 2,  0x04, 0, 0, 20,  0x07, 0, 0, 0,
  0x28, 0, 0, 2,   0x2d, 0, 1, 0,                                           # or with data
  0x06, 0, 0, 1 << 18,  0x06, 0, 0, 0);
setsockopt($tap, 1, 26, pack('S x6 P', length($filter) / 8, $filter)) or die "packet filter: $!\n"; # SO_ATTACH_FILTER
setsockopt($tap, 1, 33, pack('i', 16 << 20)) or setsockopt($tap, 1, 8, pack('i', 16 << 20)); # SO_RCVBUFFORCE, SO_RCVBUF
my $stamp = "\0" x 16; ioctl($tap, 0x8907, $stamp);                         # the first SIOCGSTAMPNS turns timestamps on
bind($tap, pack('Sn i x12', 17, 0x0800, $index)) or die "bind: $!\n";
# A bridge shows the packets that it forwards only in promiscuous mode, which ends when this socket closes.
setsockopt($tap, 263, 1, pack('iSS x8', $index, 1, 0)) or die "promiscuous mode: $!\n";

my ($out, $orders, $missed, $packet, $bytes, %slots) = ('', '', 0);
sub frame { pack('LLLLd', $_[0], $_[1], $_[2], length $_[4], $_[3]) . $_[4] }
sub flush { while (length $out) { substr($out, 0, syswrite(STDOUT, $out) // exit, '') } }
sub copy { my $offset = clock(0) - clock(1);                                # timestamps are on the wall clock
  for (1 .. 50000) { defined recv($tap, $packet, 1 << 18, 0x40) or last;    # MSG_DONTWAIT
    ioctl($tap, 0x8907, $stamp); my ($s, $ns) = unpack('qq', $stamp);
    $out .= pack('LLLLd', 1, 0, 0, length $packet, $s * 1000000000 + $ns - $offset); $out .= $packet;
    flush() if length $out > 1 << 20 } }

sub attribute { my ($type, $bytes) = @_; my $n = 4 + length $bytes; pack('SS', $n, $type) . $bytes . "\0" x (-$n & 3) }
sub message { my ($s, $kind, $flags, $body) = @_; my $m = pack('CCn', 0, 0, $queue) . $body;
  send($s, pack('LSSLL', 16 + length $m, 3 << 8 | $kind, $flags, 0, 0) . $m, 0) }
sub configure { my ($s, $body) = @_; message($s, 2, 5, $body) or die "send: $!\n"; # with acknowledgement
  recv($s, my $r, 8192, 0); my ($type, $error) = unpack('x4 S x10 l', $r);
  if ($type == 2 && $error) { $! = -$error; die "no NFQUEUE in this kernel: $!\n" } }
sub verdict { message($slots{$_[0]}{queue}, 1, 1, attribute(2, pack('NN', $_[2], $_[1]))) } # 1 accepts, 0 drops
sub attach { my ($slot, $pid) = @_; delete $slots{$slot}; enter($pid);
  my ($s, $raw); my $ok = socket($s, 16, 3, 12) && socket($raw, 2, 3, 255); # NETLINK_NETFILTER; IPPROTO_RAW
  my $why = "$!"; leave(); $ok or die "cannot open the queue: $why\n";
  bind($s, pack('SSLL', 16, 0, 0, 0)) or die "bind: $!\n";
  setsockopt($s, 1, 33, pack('i', 8 << 20)); setsockopt($s, 270, 5, pack('i', 1)); # SO_RCVBUFFORCE; NETLINK_NO_ENOBUFS
  configure($s, attribute(1, pack('CCn', 1, 0, 2)));                        # bind
  configure($s, attribute(2, pack('NC', 65535, 2)) . attribute(3, pack('N', 50000))); # copy whole packets; queue length
  $slots{$slot} = { queue => $s, raw => $raw } }
sub dequeue { my ($slot) = @_; my $frames = '';
  for (1 .. 1000) { defined recv($slots{$slot}{queue}, $bytes, 1 << 17, 0x40) or last;
    my ($end, $type) = unpack('LS', $bytes); next unless $type == 3 << 8;
    my ($id, $ip);
    for (my $at = 20; $at + 4 <= $end;) { my ($n, $t) = unpack('SS', substr($bytes, $at, 4)); last if $n < 4;
      $id = unpack('N', substr($bytes, $at + 4, 4)) if ($t & 0x3fff) == 1;
      $ip = substr($bytes, $at + 4, $n - 4) if ($t & 0x3fff) == 10;
      $at += ($n + 3) & ~3 }
    my ($words, $flags) = unpack('x32 CC', $ip);
    if ($slots{$slot}{on} && ($flags & 1 || length $ip > 20 + 4 * ($words >> 4))) { $frames .= frame(2, $slot, $id, clock(1), $ip) }
    else { verdict($slot, $id, 1) } }
  $frames }
sub obey { my ($order, $slot, @rest) = split ' ', $_[0];
  return $slots{$slot} && verdict($slot, @rest) if $order eq 'verdict';
  my $ok = eval {
    if ($order eq 'attach') { attach($slot, @rest) }
    elsif ($order eq 'sync') { copy(); $missed += unpack('x4 L', getsockopt($tap, 263, 6)) } # PACKET_STATISTICS
    elsif (!$slots{$slot}) { die "the queue is not open\n" }
    elsif ($order eq 'intercept') { $slots{$slot}{on} = $rest[0] }
    else { my $ip = pack('H*', $rest[0]);
      send($slots{$slot}{raw}, $ip, 0, pack('S x2 a4 x8', 2, substr($ip, 16, 4))) or die "cannot send a packet: $!\n" }
    1 };
  $out .= frame(3, 0, $missed, 0, $ok ? '' : $@) }

while (1) {
  # Copies are collected in batches: waking up for each packet would cost more than everything else.
  my $ready = ''; vec($ready, fileno($_), 1) = 1 for \*STDIN, map { $_->{queue} } values %slots;
  next if select($ready, undef, undef, 0.025) < 0;
  my $queued = join '', map { dequeue($_) } grep { vec($ready, fileno($slots{$_}{queue}), 1) } keys %slots;
  copy(); $out .= $queued;
  if (vec($ready, fileno(STDIN), 1)) { last unless sysread(STDIN, $orders, 65536, length $orders);
    obey("$1") while $orders =~ s/^(.*)\n// }
  flush();
}
