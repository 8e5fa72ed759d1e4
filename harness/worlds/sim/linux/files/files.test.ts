/** What cannot be compared with Linux: faults of the disk, and gaps. */
import { beforeAll, describe, expect, test } from 'vitest';
import { openHost } from '../host.ts';
import { buildCases, lacksLinux, runCase, startCase } from '../testing/cases.ts';

describe.skipIf(lacksLinux('the files of Linux programs'))('a Linux program', { timeout: 120_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test('loses in a power loss exactly what its syncs did not cover', async () => {
    const bed = await startCase(['partly_synced']);
    await bed.run(1000);
    bed.powerCut('n1');
    bed.restart('n1');
    await bed.runUntil(() => bed.lines.length === 8);
    expect(bed.printed().filter((line) => line.endsWith('0'))).toEqual(
      ['before dsync', 'before msync', 'unsynced unnamed', 'unsynced attribute'].map((name) => `${name} = 0`),
    );
    expect(bed.host('n1').disk.list()).toEqual(['/data/parts', '/data/synced', '/data/unsynced']);
  });

  test('can write to reserved space on a full disk', async () => {
    const bed = await startCase(['reserved']);
    await bed.run(1000);
    bed.host('n1').disk.inject({ kind: 'disk-full' });
    await bed.runUntil(() => bed.exits.length > 0);
    expect(bed.printed()).toEqual([
      'reserved = 8192',
      'more: No space left on device',
      'other: No space left on device',
    ]);
  });

  test('must align direct reads and writes to sectors', async () => {
    expect((await runCase(['direct'])).printed()).toEqual([
      'aligned = 1024',
      'size: Invalid argument',
      'offset: Invalid argument',
      'buffered = 100',
    ]);
  });

  test('has a file noted as a gap if a container has it, and programs may rely on it', async () => {
    const present = ['/proc/uptime', '/proc/net/dev', '/sys/devices/system/cpu/cpu0/topology/core_id'];
    const absentInContainer = [
      '/proc/99/stat',
      '/proc/self/fd/99',
      '/proc/vz',
      '/sys/devices/system/cpu/cpu9',
      '/dev/log',
    ];
    const optional = ['/sys/fs/cgroup/memory.max', '/sys/kernel/mm/transparent_hugepage/enabled'];
    const lacking = ['/proc/self/ns/net', '/proc/net/packet', '/proc/sys/vm/drop_caches', '/dev/ptmx'];
    const bed = await runCase(['read_files', ...present, ...absentInContainer, ...optional, ...lacking]);
    expect(bed.printed().filter((line) => line.endsWith('No such file or directory'))).toHaveLength(11);
    expect([...bed.gaps]).toEqual(lacking.map((path) => `the file \`${path}\``));
  });

  test('has no gap for a file that the user has accepted', async () => {
    const bed = await runCase(['read_files', '/proc/thread-self/pagemap'], { ignoredGaps: ['/proc/self/pagemap'] });
    expect([bed.gaps.size, bed.substitutions.size]).toEqual([0, 1]);
  });
});
