import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { sectorSize } from '#harness/core/faults/tear';
import { createRandom } from '#harness/core/util/random';
import { sampled } from '#test/testing/sample';
import { diskDefaults } from '../options.ts';
import { createScheduler, type Scheduler } from '../scheduler.ts';
import { createDisk, type SimDisk } from './disk.ts';

function create(seed: number, odds = {}): { disk: SimDisk; scheduler: Scheduler } {
  const scheduler = createScheduler();
  return { scheduler, disk: createDisk(scheduler, createRandom(seed), { ...diskDefaults, ...odds }) };
}

const bytes = (length: number, value: number): Uint8Array => new Uint8Array(length).fill(value);

/** Syncs and waits. */
function sync(disk: SimDisk, scheduler: Scheduler, file: string): void {
  let done = false;
  disk.sync(file, () => {
    done = true;
  });
  while (!done && scheduler.step());
}

function syncDirectory(disk: SimDisk, scheduler: Scheduler): void {
  disk.syncDirectory(() => {});
  while (scheduler.step());
}

describe('the page cache', () => {
  const step = fc.oneof(
    fc.record({ kind: fc.constant('append' as const), length: fc.integer({ min: 0, max: 1500 }) }),
    fc.record({
      kind: fc.constant('write' as const),
      offset: fc.integer({ min: 0, max: 3000 }),
      length: fc.integer({ min: 0, max: 900 }),
    }),
    fc.record({ kind: fc.constant('truncate' as const), length: fc.integer({ min: 0, max: 3000 }) }),
    fc.record({ kind: fc.constant('sync' as const) }),
    fc.record({ kind: fc.constant('pass' as const) }),
  );

  it('behaves like a plain byte array, regardless of syncs', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), fc.integer(), (steps, seed) => {
        const { disk, scheduler } = create(seed);
        disk.append('f', bytes(1, 9));
        let model = [9];
        steps.forEach((each, i) => {
          const value = (i % 200) + 1;
          if (each.kind === 'append') {
            disk.append('f', bytes(each.length, value));
            model.push(...bytes(each.length, value));
          } else if (each.kind === 'write') {
            disk.write('f', each.offset, bytes(each.length, value));
            if (each.length > 0) while (model.length < each.offset) model.push(0);
            for (let j = 0; j < each.length; j++) model[each.offset + j] = value;
          } else if (each.kind === 'truncate') {
            disk.truncate('f', each.length);
            model = model.slice(0, each.length);
            while (model.length < each.length) model.push(0);
          } else if (each.kind === 'sync') {
            disk.sync('f', () => {});
          } else {
            scheduler.step();
          }
        });
        expect([...(disk.read('f') ?? [])]).toEqual(model);
      }),
    );
  });

  it('copies bytes on write and on read', () => {
    const { disk } = create(1);
    const written = bytes(4, 1);
    disk.append('f', written);
    written.fill(7);
    disk.read('f')?.fill(8);
    expect(disk.read('f')).toEqual(bytes(4, 1));
  });

  it('lists files in order, and a rename replaces the destination', () => {
    const { disk } = create(1);
    for (const name of ['b', 'a', 'c']) disk.append(name, bytes(1, name.charCodeAt(0)));
    disk.rename('c', 'a');
    disk.remove('b');
    expect(disk.list()).toEqual(['a']);
    expect(disk.read('a')).toEqual(bytes(1, 99));
    expect(() => disk.remove('b')).toThrow('there is no file b');
  });
});

describe('a power cut', () => {
  it('never loses synced bytes, even with unsynced appends after them', async () => {
    const appends = fc.array(fc.record({ length: fc.integer({ min: 1, max: 1300 }), sync: fc.boolean() }), {
      maxLength: 30,
    });
    await fc.assert(
      fc.property(appends, fc.integer(), (steps, seed) => {
        const { disk, scheduler } = create(seed);
        disk.append('log', bytes(1, 1));
        syncDirectory(disk, scheduler);
        let synced = 0;
        let all: number[] = [1];
        steps.forEach(({ length, sync: syncs }, i) => {
          disk.append('log', bytes(length, (i % 250) + 2));
          all = [...all, ...bytes(length, (i % 250) + 2)];
          if (syncs) {
            sync(disk, scheduler, 'log');
            synced = all.length;
          }
        });
        disk.powerCut();
        const remaining = [...(disk.read('log') ?? [])];
        expect(remaining.length).toBeLessThanOrEqual(all.length);
        expect(remaining.slice(0, synced)).toEqual(all.slice(0, synced));
        // An unsynced byte either survives or reads as zero.
        remaining.forEach((byte, i) => {
          if (i >= synced) expect([0, all[i]]).toContain(byte);
        });
        // A second power cut changes nothing.
        disk.powerCut();
        expect([...(disk.read('log') ?? [])]).toEqual(remaining);
      }),
    );
  });

  it('leaves each overwritten sector old, new, or new followed by old', () => {
    let torn = 0;
    for (let seed = 0; seed < sampled(60); seed++) {
      const { disk, scheduler } = create(seed);
      disk.append('f', bytes(sectorSize * 4, 1));
      sync(disk, scheduler, 'f');
      syncDirectory(disk, scheduler);
      disk.write('f', 0, bytes(sectorSize * 4, 2));
      const loss = disk.powerCut();
      const remaining = disk.read('f') as Uint8Array;
      expect(remaining.length).toBe(sectorSize * 4);
      for (let sector = 0; sector < 4; sector++) {
        const part = [...remaining.subarray(sector * sectorSize, (sector + 1) * sectorSize)];
        const fresh = part.filter((byte) => byte === 2).length;
        expect(part).toEqual([...bytes(fresh, 2), ...bytes(sectorSize - fresh, 1)]);
        if (fresh > 0 && fresh < sectorSize) torn++;
      }
      expect(loss.survived + loss.torn + loss.vanished).toBe(4);
    }
    expect(torn).toBeGreaterThan(20);
  });

  it('uses the configured probabilities', () => {
    for (const [odds, expected] of [
      [{ survive: 1, tear: 0 }, 2],
      [{ survive: 0, tear: 0 }, 1],
    ] as const) {
      const { disk, scheduler } = create(3, odds);
      disk.append('f', bytes(2000, 1));
      sync(disk, scheduler, 'f');
      syncDirectory(disk, scheduler);
      disk.write('f', 0, bytes(2000, 2));
      disk.powerCut();
      expect(disk.read('f')).toEqual(bytes(2000, expected));
    }
  });

  it('without tears, loses every unsynced name in about half of the cuts, and may keep them all', () => {
    const kept = Array.from({ length: 200 }, (_, seed) => {
      const { disk } = create(seed);
      for (const name of 'abcdefghi') disk.append(name, bytes(1, 1));
      disk.powerCut(false);
      return disk.list().length;
    });
    expect(kept.filter((count) => count === 0).length).toBeGreaterThan(80);
    expect(kept).toContain(9);
  });

  it('cancels a pending sync, whose bytes are not durable', () => {
    const { disk, scheduler } = create(4, { survive: 0, tear: 0 });
    disk.append('f', bytes(10, 1));
    syncDirectory(disk, scheduler);
    let completed = false;
    disk.sync('f', () => {
      completed = true;
    });
    disk.powerCut();
    while (scheduler.step());
    expect(completed).toBe(false);
    expect(disk.read('f')).toEqual(new Uint8Array(0));
  });

  it('loses bytes that were written after the last sync started', () => {
    const { disk, scheduler } = create(5, { survive: 0, tear: 0 });
    disk.append('f', bytes(10, 1));
    syncDirectory(disk, scheduler);
    let done = false;
    disk.sync('f', () => {
      done = true;
    });
    disk.append('f', bytes(10, 2));
    while (!done) scheduler.step();
    disk.powerCut();
    expect(disk.read('f')).toEqual(bytes(10, 1));
  });

  it('can undo a rename or a creation only until the directory is synced', () => {
    const outcomes = new Set<string>();
    for (let seed = 0; seed < 40; seed++) {
      for (const synced of [false, true]) {
        const { disk, scheduler } = create(seed);
        disk.append('state', bytes(3, 1));
        sync(disk, scheduler, 'state');
        syncDirectory(disk, scheduler);
        disk.append('state.new', bytes(3, 2));
        sync(disk, scheduler, 'state.new');
        disk.rename('state.new', 'state');
        if (synced) syncDirectory(disk, scheduler);
        disk.powerCut();
        const found = `${disk.list().join('+')} ${disk.read('state')?.[0]}`;
        if (synced) expect(found).toBe('state 2');
        else outcomes.add(found);
      }
    }
    // The old state, the old state plus the new file, or the new state. Never none, and never a mix.
    expect([...outcomes].sort()).toEqual(['state 1', 'state 2', 'state+state.new 1']);
  });
});

describe('a sync that fails', () => {
  const failing = { kind: 'disk-error', share: 1 } as const;
  /** Appends three bytes to a file with three durable bytes, and fails the sync. */
  const afterFailure = (seed: number): { disk: SimDisk; scheduler: Scheduler } => {
    const { disk, scheduler } = create(seed, { survive: 1, tear: 0 });
    disk.append('f', bytes(3, 1));
    sync(disk, scheduler, 'f');
    syncDirectory(disk, scheduler);
    disk.inject(failing);
    disk.append('f', bytes(3, 2));
    const errors: unknown[] = [];
    disk.sync('f', (error) => errors.push(error?.message));
    while (scheduler.step());
    expect(errors).toEqual(['EIO: input/output error, fsync']);
    disk.heal(failing);
    return { disk, scheduler };
  };

  it('loses its data, although the data stays readable and the next sync succeeds', () => {
    const { disk, scheduler } = afterFailure(1);
    const errors: unknown[] = [];
    disk.sync('f', (error) => errors.push(error));
    while (scheduler.step());
    expect(errors).toEqual([undefined]);
    expect(disk.read('f')).toEqual(new Uint8Array([1, 1, 1, 2, 2, 2]));
    disk.powerCut();
    expect(disk.read('f')).toEqual(bytes(3, 1));
  });

  it('leaves a hole before later writes, which are not affected', () => {
    const { disk, scheduler } = afterFailure(2);
    disk.append('f', bytes(2, 3));
    sync(disk, scheduler, 'f');
    disk.powerCut();
    expect(disk.read('f')).toEqual(new Uint8Array([1, 1, 1, 0, 0, 0, 3, 3]));
  });

  it('is repaired by writing the data again', () => {
    const { disk, scheduler } = afterFailure(3);
    disk.write('f', 0, disk.read('f') as Uint8Array);
    sync(disk, scheduler, 'f');
    disk.powerCut();
    expect(disk.read('f')).toEqual(new Uint8Array([1, 1, 1, 2, 2, 2]));
  });

  it('does not lose truncations or directory changes', () => {
    const { disk, scheduler } = afterFailure(4);
    disk.inject(failing);
    disk.truncate('f', 2);
    disk.rename('f', 'g');
    disk.sync('g', () => {});
    disk.syncDirectory(() => {});
    while (scheduler.step());
    disk.heal(failing);
    syncDirectory(disk, scheduler);
    disk.powerCut();
    expect([disk.list(), disk.read('g')]).toEqual([['g'], bytes(2, 1)]);
  });
});

describe('a read-only disk', () => {
  it('rejects every change until it is writable again', () => {
    const { disk } = create(1);
    for (const name of ['f', 'old']) disk.append(name, bytes(4, 1));
    const readOnly = { kind: 'disk-read-only' } as const;
    const changes = [
      () => disk.append('f', bytes(1, 2)),
      () => disk.write('f', 0, bytes(1, 2)),
      () => disk.append('new', new Uint8Array()),
      () => disk.truncate('f', 3),
      () => disk.rename('f', 'g'),
      () => disk.remove('old'),
    ];
    disk.inject(readOnly);
    for (const change of changes) expect(change).toThrow(/^EROFS: read-only file system/);
    expect([disk.list(), disk.read('f')]).toEqual([['f', 'old'], bytes(4, 1)]);
    disk.heal(readOnly);
    for (const change of changes) expect(change).not.toThrow();
  });
});

describe('a full disk', () => {
  it('accepts a random prefix of a write, or none of it', () => {
    const remaining = Array.from({ length: 40 }, (_, seed) => {
      const { disk } = create(seed);
      disk.append('f', bytes(2, 1));
      disk.inject({ kind: 'disk-full' });
      expect(() => disk.append('f', bytes(8, 2))).toThrow(/^ENOSPC: no space left on device/);
      return disk.read('f')?.length;
    });
    expect(new Set(remaining)).toEqual(new Set([2, 3, 4, 5, 6, 7, 8, 9]));
    expect(remaining.filter((length) => length === 2).length).toBeGreaterThan(10);
  });

  it('still allows overwriting, truncating and removing files', () => {
    const { disk } = create(1);
    disk.append('f', bytes(4, 1));
    disk.inject({ kind: 'disk-full' });
    disk.write('f', 1, bytes(3, 2));
    expect(() => disk.write('f', 3, bytes(3, 3))).toThrow('ENOSPC');
    expect([...(disk.read('f') ?? [])].slice(0, 4)).toEqual([1, 2, 2, 3]);
    disk.truncate('f', 1);
    expect(disk.read('f')).toEqual(bytes(1, 1));
    disk.remove('f');
    expect(disk.list()).toEqual([]);
  });
});

describe('syncs', () => {
  it('of one file complete in order', () => {
    const { disk, scheduler } = create(6, { sync: { ...diskDefaults.sync, tailChance: 0.3 } });
    const order: number[] = [];
    for (let i = 0; i < 50; i++) {
      disk.append('f', bytes(10, i));
      disk.sync('f', () => order.push(i));
    }
    while (scheduler.step());
    expect(order).toEqual([...order].sort((a, b) => a - b));
    expect(order.length).toBe(50);
  });

  it('of a missing file fail', () => {
    const { disk, scheduler } = create(7);
    let error: Error | undefined;
    disk.sync('none', (given) => {
      error = given;
    });
    while (scheduler.step());
    expect(error?.message).toBe('there is no file none');
  });

  it('copy bytes in proportion to the new data, not to the file size', () => {
    const { disk, scheduler } = create(8);
    const set = vi.spyOn(Uint8Array.prototype, 'set');
    const slice = vi.spyOn(Uint8Array.prototype, 'slice');
    onTestFinished(() => void vi.restoreAllMocks());
    const written = 100_000;
    for (let length = 0; length < written; length += 100) {
      disk.append('f', bytes(100, 1));
      sync(disk, scheduler, 'f');
    }
    const copies: ArrayLike<number>[] = [
      ...set.mock.calls.map(([source]) => source),
      ...slice.mock.results.map(({ value }) => value),
    ];
    const copied = copies.reduce((sum, { length }) => sum + length, 0);
    // A buffer that grows by doubling moves each byte twice more at most. A copy on each sync would move it 500 times.
    expect(copied).toBeGreaterThanOrEqual(written);
    expect(copied).toBeLessThanOrEqual(3 * written);
  });
});
