/** Holds the tracer and the model of disks against the kernel. */
import { expect, test } from 'vitest';
import { crashesAt, diskAfter, isKill, writeBackOf } from '#harness/core/disks/crashes';
import { allows, upTo } from '#harness/core/disks/disks.fixture';
import { PageCache } from '#harness/core/disks/page-cache';
import { createRandom } from '#harness/core/util/random';
import { digestOf } from '#harness/crash-states/plan';
import { useTracedPerl } from './traced-perl.ts';

/** Changes three files at random, in whole pages, from two processes. */
const writer = `
use IO::Handle;
fork;
while (1) {
  my ($path, $other) = map { '/data/' . int rand 3 } 1, 2;
  open(my $created, '>>', $path);
  open(my $file, '+<', $path) or next;
  my $pages = join '', map { pack('d', rand) x 512 } 0 .. rand 3;
  my @changes = (
    (sub { sysseek $file, 4096 * int(rand 4), 0; syswrite $file, $pages }, sub { syswrite $created, $pages }, sub { $file->sync }) x 2,
    sub { truncate $file, 4096 * int rand 4 },
    sub { rand() < 0.7 ? rename($path, $other) : unlink($path) },
    sub { open(my $folder, '<', '/data'); $folder->sync },
  );
  $changes[rand @changes]->();
}`;

const tracedWriter = useTracedPerl(writer);

test.each([
  ['ext4', 40],
  ['XFS', 10],
] as const)('the model allows what a power cut at a random moment leaves on %s', async (fileSystem, cuts) => {
  const node = tracedWriter();
  const random = createRandom(1);
  let losses = 0;
  for (const _ of upTo(cuts)) {
    await node.mount(fileSystem);
    await node.record();
    await node.aim({
      kind: random.pick(['write', 'write', 'sync', 'truncate', 'rename']),
      occurrence: random.int(1, 8),
    });
    await node.start();
    expect(await node.awaitAim(30_000)).toBe(true);
    const trace = await node.freeze();
    const cache = PageCache.after(trace);
    const before = digestOf(await node.look());
    expect(before).toBe(digestOf(diskAfter(cache, { kind: 'kill' })));

    const crash = random.chance(0.5)
      ? ({ kind: 'power' } as const)
      : random.pick(crashesAt(cache).filter((one) => !isKill(one)));
    await node.cutPower(writeBackOf(cache, crash));
    const disk = await node.look();
    expect(allows(cache, disk), JSON.stringify({ crash, disk, trace })).toBe(true);
    if (digestOf(disk) !== before) losses++;
  }
  expect(losses).toBeGreaterThan(cuts / 5);
});
