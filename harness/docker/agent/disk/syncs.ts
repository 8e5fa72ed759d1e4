/**
 * Disks that are slow or fail, for programs that know nothing of it: a small tracer (ptrace) stands between a node's
 * processes and the kernel, lets each sync wait and answers some of them itself, without syncing.
 *
 * What a failed fsync was to save stays lost while the tracer stands, as on Linux: the next one succeeds and saves nothing, until
 * the file is written to again. A write to a descriptor that was opened with O_SYNC or O_DSYNC is a sync too.
 *
 * It fails open. When the tracer ends, however it does, the kernel lets its processes go and they run on as
 * before. While it stands every system call of theirs takes some microseconds longer. x86-64 only. Syncs that are asked for
 * through io_uring are no system calls, and are not met.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { tracing } from '../ptrace.ts';

export interface SyncHandling {
  /** Seconds that every sync waits before it begins. */
  readonly delay: number;
  /** Shares of all syncs that are answered with this number (0 or a negative errno) and not done. */
  readonly instead: readonly { readonly share: number; readonly answer: number }[];
  /** Writes that are a sync as well are no syncs. */
  readonly onlySyncs?: true;
}

/** Counted since the tracer began. */
export interface SyncCounts {
  /** Threads in its hands. */
  readonly threads: number;
  readonly syncs: number;
  /** Those that were answered and not done. */
  readonly refused: number;
  /** Succeeded and saved nothing, since one before them had failed. */
  readonly empty: number;
}

export interface SyncTracer {
  /** As it was when the first handling was in force. */
  readonly first: SyncCounts;
  handle(handling: SyncHandling): Promise<SyncCounts>;
  stop(): Promise<void>;
}

/**
 * Waits until one of these processes syncs, and holds it there until the tracer is stopped: what it was to sync is written, and no
 * more than that. Where nobody syncs in time, or nobody can be traced, that is not so; then it goes on all the same.
 */
export async function holdSync(pids: readonly number[], limitMs = 1000): Promise<SyncTracer | undefined> {
  const handling = { delay: 60, instead: [], onlySyncs: true } as const;
  const deadline = performance.now() + limitMs;
  try {
    const tracer = await traceSyncs(pids, handling);
    while (performance.now() < deadline && (await tracer.handle(handling)).syncs === tracer.first.syncs) await sleep(2);
    return tracer;
  } catch {
    return undefined;
  }
}

/** Resolves when all threads of these processes are traced; those that they make later are too. */
export async function traceSyncs(pids: readonly number[], handling: SyncHandling): Promise<SyncTracer> {
  if (process.arch !== 'x64') throw new Error(`syncs are traced on x86-64 only, and this is ${process.arch}`);
  const tracer = execa('perl', ['-e', script, ...pids.map(String)], {
    stdin: 'pipe',
    stdout: 'pipe',
    reject: false,
    buffer: { stdout: false },
  });
  const ended = tracer.then(({ stderr, shortMessage }) => stderr?.split('\n')[0] || shortMessage || 'it ended');
  const asked: ((counts: SyncCounts) => void)[] = [];
  createInterface({ input: tracer.stdout }).on('line', (line) => {
    const [threads = 0, syncs = 0, refused = 0, empty = 0] = line.split(' ').map(Number);
    asked.shift()?.({ threads, syncs, refused, empty });
  });
  tracer.stdin.on('error', () => {});
  const handle = ({ delay, instead, onlySyncs }: SyncHandling): Promise<SyncCounts> =>
    new Promise((resolve, reject) => {
      asked.push(resolve);
      void ended.then((why) => reject(new Error(`the tracer of syncs has ended: ${why}`)));
      const pairs = instead.flatMap(({ share, answer }) => [share, answer]);
      tracer.stdin.write(`${[delay, onlySyncs ? 0 : 1, ...pairs].join(' ')}\n`);
    });
  const first = await handle(handling);
  return {
    first,
    handle,
    async stop() {
      tracer.stdin.end();
      await ended;
    },
  };
}

// The kernel tells of a failure once to each open file, and then counts the pages as clean. So %lost has, for each file whose sync
// has failed, the descriptors that are yet to hear of it. Where writes may go unseen (a shared mapping, io_uring) nothing is lost.
const script = String.raw`${tracing}
my %sync = map { $_ => 1 } 74, 75, 277, 306, 162, 26;       # fsync fdatasync sync_file_range syncfs sync msync
# write pwrite64 writev pwritev pwritev2 sendfile ftruncate fallocate splice copy_file_range: where they name the file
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
sub lose { my ($tid, $fd) = @_; my $id = file($tid, $fd) or return; my %told;
  for my $pid (processes()) { my @open = map { m{(\d+)$} } glob "/proc/$pid/fd/*"; return if @open > 1000;
    $told{"$pid $_"} = 1 for grep { file($pid, $_) eq $id } @open }
  delete $told{process($tid) . " $fd"}; $lost{$id} = \%told }
sub refuse { my ($tid, $with) = @_; $refused++; answer($tid, $with) }
sub answer { my ($tid, $with) = @_; $answer{$tid} = $with; ptrace($POKE, $tid, 120, -1) }
sub enter { my ($tid, $fd, $is_write) = @_; $syncs++;       # $fd only of an fsync
  my $id = defined $fd && %lost ? file($tid, $fd) : '';
  # That a write was done can only be told by doing it.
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
