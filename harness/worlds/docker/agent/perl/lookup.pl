# Asks a name server for the address of a name, and exits with 0 if any answer comes in time: lookup.pl SERVER NAME SECONDS
# In Perl because it runs in the node's namespace, which Node.js cannot enter, and a new Node.js process takes too long to start.
use strict;
use warnings;
use Socket;

my ($server, $name, $seconds) = @ARGV;
my $labels = join('', map { pack('C/a', $_) } split(/\./, $name));
my $query = pack('n6', 1, 0x0100, 1, 0, 0, 0) . $labels . pack('Cnn', 0, 1, 1);

socket(my $socket, PF_INET, SOCK_DGRAM, 0) or die "socket: $!\n";
send($socket, $query, 0, sockaddr_in(53, inet_aton($server))) or exit 1;

my $wanted = '';
vec($wanted, fileno($socket), 1) = 1;
exit(select($wanted, undef, undef, $seconds) > 0 ? 0 : 1);
