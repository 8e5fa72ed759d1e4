#!/usr/bin/perl
# A grow-only counter on seq-kv with one key per node, written as a typical user would: numbers may pass through strings, logs go to
# stderr, and messages have extra fields. With the argument `flawed`, all nodes share one key and overwrite it with their cached sum.
use strict;
use warnings;
use JSON::PP;

$| = 1;
my $flawed = grep { $_ eq 'flawed' } @ARGV;
my $json = JSON::PP->new->canonical;
my ($me, @all, %known, %waiting);
my ($mine, $last) = (0, 0);

sub say_to {
    my ($dest, $body) = @_;
    print $json->encode({ src => $me, dest => $dest, body => $body, sent_by => "counter.pl" }), "\n";
}

sub ask {
    my ($dest, $body, $then) = @_;
    $waiting{++$last} = $then;
    say_to($dest, { %$body, msg_id => $last });
}

# Reads a key into the cache, so that other nodes' writes eventually become visible.
sub refresh {
    my ($key) = @_;
    ask("seq-kv", { type => "read", key => $key }, sub {
        my ($answer) = @_;
        my $value = $answer->{value} // 0;
        $known{$key} = $value if $value > ($known{$key} // 0);
    });
}

while (my $line = <STDIN>) {
    my $message = $json->decode($line);
    my $body = $message->{body};
    my $reply = sub { say_to($message->{src}, { %{ $_[0] }, in_reply_to => $body->{msg_id} }) };
    my $type = $body->{type};
    if (defined $body->{in_reply_to}) {
        my $then = delete $waiting{ $body->{in_reply_to} };
        $then->($body) if $then;
    } elsif ($type eq "init") {
        $me = $body->{node_id};
        @all = @{ $body->{node_ids} };
        print STDERR "$me starts among @all\n";
        $reply->({ type => "init_ok" });
    } elsif ($type eq "add") {
        my $key = $flawed ? "sum" : $me;
        $mine = ($flawed ? ($known{$key} // 0) : $mine) + $body->{delta};
        $known{$key} = $mine;
        ask("seq-kv", { type => "write", key => $key, value => $mine + 0 }, sub { $reply->({ type => "add_ok" }) });
    } elsif ($type eq "read") {
        # Writing a unique value forces seq-kv to serve this node recent state.
        ask("seq-kv", { type => "write", key => "now-$me", value => "$me $last" }, sub {
            refresh($_) for $flawed ? "sum" : grep { $_ ne $me } @all;
            my $sum = 0;
            $sum += $_ for values %known;
            $reply->({ type => "read_ok", value => $sum + 0 });
        });
    }
}
