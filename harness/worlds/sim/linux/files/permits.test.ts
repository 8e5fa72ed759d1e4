/** `conformance.test.ts` has mapped files, second lockers and folders that change. */
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { openHost } from '../host.ts';
import { Link } from '../link/link.ts';
import { buildCases, lacksLinux, runCase, startCase } from '../testing/cases.ts';

describe.skipIf(lacksLinux('the calls without an answer'))('a Linux program', { timeout: 120_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test.each([
    ['write_and_lock', 'lseek(file, 0, SEEK_END) = 1000'],
    ['search_in_vain', 'found = 0'],
  ])('does not wait for each call of %s', async (name, line) => {
    const exchange = vi.spyOn(Link.prototype, 'exchange');
    onTestFinished(() => exchange.mockRestore());
    const bed = await runCase([name]);
    expect([...bed.printed(), ...bed.gaps]).toEqual([line]);
    expect(exchange.mock.calls.length).toBeLessThan(100);
  });

  test.each([
    ['disk-full', 'No space left on device'],
    ['disk-read-only', 'Read-only file system'],
  ] as const)('meets %s in a file that it has written before', async (kind, error) => {
    const bed = await startCase(['write_after_pause']);
    await bed.run(1000);
    bed.host('n1').disk.inject({ kind });
    await bed.runUntil(() => bed.exits.length > 0);
    expect([bed.printed().at(-1), ...bed.gaps]).toEqual([`later: ${error}`]);
  });

  test.each(['a crash point', 'a torn write'])('does not get past %s in such a file', async (what) => {
    const bed = await startCase(['write_after_pause']);
    await bed.run(1000);
    const host = bed.host('n1');
    const stop = vi.fn(() => expect(bed.printed()).toHaveLength(2));
    if (what === 'a crash point') {
      host.traps.add({});
      host.beforeFileCall = () => ({ moment: 'before', stop });
    } else {
      host.beforeWrite = () => {
        stop();
        host.terminate(true);
      };
    }
    await bed.run(5000);
    expect(stop).toHaveBeenCalledOnce();
    expect([...bed.printed(), ...bed.gaps]).toEqual(['first = 4096', 'first = 4096']);
  });

  test('waits until a synchronous write to such a file is durable', async () => {
    const bed = await startCase(['synchronous_later_write']);
    await bed.runUntil(() => bed.lines.length === 3);
    bed.host('n1').holdDown('power-cut', false);
    expect(Buffer.from(bed.host('n1').disk.read('/data/a') ?? []).toString()).toBe('cd');
  });
});
