/**
 * Slow and failing disks for unmodified programs. A small ptrace tracer intercepts the node's syncs, delays them, and
 * returns a result for some without performing them. x86-64 only.
 *
 * As on Linux, the data of a failed fsync stays lost while the tracer runs: the next fsync succeeds but saves nothing
 * until the file is written again. A write to a descriptor opened with O_SYNC or O_DSYNC counts as a sync. Syncs
 * submitted through io_uring are not system calls and are not intercepted.
 *
 * The tracer fails open: when it exits, the kernel detaches its processes and they continue. While it runs, it adds a
 * few microseconds to every system call.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { tracing } from '../ptrace.ts';

export interface SyncPolicy {
  /** How long each sync is delayed, in seconds. */
  readonly delay: number;
  /** The shares of syncs that are skipped and return `answer` (0 or a negative errno). */
  readonly overrides: readonly { readonly share: number; readonly answer: number }[];
  /** Do not count O_SYNC and O_DSYNC writes as syncs. */
  readonly onlySyncs?: true;
}

/** Totals since the tracer started. */
export interface SyncCounts {
  /** The number of traced threads. */
  readonly threads: number;
  readonly syncs: number;
  /** Syncs that were skipped. */
  readonly refused: number;
  /** Syncs that succeeded but saved nothing, because an earlier one had failed. */
  readonly empty: number;
}

export interface SyncTracer {
  /** The counts when the initial policy took effect. */
  readonly first: SyncCounts;
  handle(policy: SyncPolicy): Promise<SyncCounts>;
  stop(): Promise<void>;
}

/**
 * Waits until one of the processes syncs, and blocks it there until the tracer is stopped, so that its data is written
 * but not synced. Also returns if no process syncs in time or none can be traced.
 */
export async function holdSync(pids: readonly number[], limitMs = 1000): Promise<SyncTracer | undefined> {
  const policy = { delay: 60, overrides: [], onlySyncs: true } as const;
  const deadline = performance.now() + limitMs;
  try {
    const tracer = await traceSyncs(pids, policy);
    while (performance.now() < deadline && (await tracer.handle(policy)).syncs === tracer.first.syncs) await sleep(2);
    return tracer;
  } catch {
    return undefined;
  }
}

/** Resolves when all threads of the processes are traced. Threads created later are traced too. */
export async function traceSyncs(pids: readonly number[], policy: SyncPolicy): Promise<SyncTracer> {
  if (process.arch !== 'x64') throw new Error(`sync tracing needs x86-64, but this host is ${process.arch}`);
  const tracer = execa('perl', ['-e', script, ...pids.map(String)], {
    stdin: 'pipe',
    stdout: 'pipe',
    reject: false,
    buffer: { stdout: false },
  });
  const exited = tracer.then(({ stderr, shortMessage }) => stderr?.split('\n')[0] || shortMessage || 'no output');
  const pending: ((counts: SyncCounts) => void)[] = [];
  createInterface({ input: tracer.stdout }).on('line', (line) => {
    const [threads = 0, syncs = 0, refused = 0, empty = 0] = line.split(' ').map(Number);
    pending.shift()?.({ threads, syncs, refused, empty });
  });
  tracer.stdin.on('error', () => {});
  const handle = ({ delay, overrides, onlySyncs }: SyncPolicy): Promise<SyncCounts> =>
    new Promise((resolve, reject) => {
      pending.push(resolve);
      void exited.then((why) => reject(new Error(`the sync tracer exited: ${why}`)));
      const pairs = overrides.flatMap(({ share, answer }) => [share, answer]);
      tracer.stdin.write(`${[delay, onlySyncs ? 0 : 1, ...pairs].join(' ')}\n`);
    });
  const first = await handle(policy);
  return {
    first,
    handle,
    async stop() {
      tracer.stdin.end();
      await exited;
    },
  };
}

// The kernel reports a failure once per open file and then treats the pages as clean. For each file whose sync failed,
// %lost holds the descriptors that have not yet seen the error. If writes may be invisible to the tracer (a shared
// mapping, io_uring), no data is dropped.
const script = String.raw`${tracing}
my %sync = map { $_ => 1 } 74, 75, 277, 306, 162, 26;       # fsync fdatasync sync_file_range syncfs sync msync
# write pwrite64 writev pwritev pwritev2 sendfile ftruncate fallocate splice copy_file_range: index of the fd argument
my %write = (1 => 0, 18 => 0, 20 => 0, 296 => 0, 328 => 0, 40 => 0, 77 => 0, 285 => 0, 275 => 2, 326 => 2);
my %close = (3 => 0, 33 => 1, 292 => 1, 436 => -1);         # close dup2 dup3 close_range
my ($delay, $writes, $syncs, $refused, $empty, @instead, %answer, @held) = (0, 0, 0, 0, 0);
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
      else { my $fd = $with[$at] & 0xffffffff; delete $durable{$pid}{$fd}; delete $_->{"$pid $fd"} for values %lost } } }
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
  while ($orders =~ s/^(.*)\n//) { ($delay, $writes, my @pairs) = map { $_ + 0 } split / /, $1; @instead = ();
    push @instead, [splice @pairs, 0, 2] while @pairs;
    printf "%d %d %d %d\n", scalar keys %traced, $syncs, $refused, $empty }
}
`;
