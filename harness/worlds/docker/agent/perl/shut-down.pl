# Shuts down the ext4 or XFS file system of a folder without flushing it.
# In Perl because Node.js cannot call ioctl(2), and Debian's only tool for this depends on Python.
use strict;
open(my $folder, '<', $ARGV[0]) or die "$!\n";
my $flag = pack('I', 2);                                                    # EXT4_GOING_FLAGS_NOLOGFLUSH
ioctl($folder, 0x8004587d, $flag) or die "$!\n";                            # EXT4_IOC_SHUTDOWN
