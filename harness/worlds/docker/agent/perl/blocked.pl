# Prints `SOURCE DESTINATION:PORT PROTOCOL` once for each TCP or UDP packet that arrives at an interface. `network/boundary.ts` reads that.
# In Perl because Node.js cannot open packet sockets.
use strict;
use warnings;
use constant {
  AF_PACKET => 17, SOCK_DGRAM => 2, ETH_P_IP => 0x0800, SIOCGIFINDEX => 0x8933,
  FRAGMENT_OFFSET => 0x1fff, FIRST_MULTICAST => 224, MOST_LINES => 1000,
};

my %protocols = (6 => 'tcp', 17 => 'udp');
my ($interface) = @ARGV;

socket(my $socket, AF_PACKET, SOCK_DGRAM, 0) or die "no packet sockets: $!\n";
my $name = pack('Z16 x24', $interface);
ioctl($socket, SIOCGIFINDEX, $name) or die "cannot find the interface $interface: $!\n";
bind($socket, pack('Sn i x12', AF_PACKET, ETH_P_IP, unpack('x16 i', $name))) or die "bind: $!\n";
$| = 1;
print "ready\n";

my %seen;
while (keys %seen < MOST_LINES && defined recv($socket, my $packet, 128, 0)) {
  my ($first, $fragment, $protocol, $from, $to) = unpack('C x5 n x C x2 a4 a4', $packet);
  my $ports = 4 * ($first & 15);
  # Multicast has reached the other containers, for which it was meant.
  next if !$protocols{$protocol} || $fragment & FRAGMENT_OFFSET || length $packet < $ports + 4 || ord $to >= FIRST_MULTICAST;
  my $line = sprintf("%vd %vd:%d %s\n", $from, $to, unpack("x$ports x2 n", $packet), $protocols{$protocol});
  print $line unless $seen{$line}++;
}
