import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createRandom } from '#harness/core/util/random';
import { createDisk } from '#harness/worlds/sim/disk/disk';
import { diskDefaults } from '#harness/worlds/sim/options';
import { createScheduler } from '#harness/worlds/sim/scheduler';
import { openDurableValue } from './durable-value.ts';

/** One process: it opens the value, saves some new ones, and ends by a failed sync or a power failure. */
const life = fc.record({
  saves: fc.nat(3),
  syncsBeforeEnd: fc.nat(5),
  end: fc.constantFrom('failed sync', 'power failure'),
});

/** Each value is this much longer than the last, so that a torn write can destroy both copies in a file. */
const growth = 300;

test('a value that was reported as durable survives any series of failed syncs and power failures', async () => {
  await fc.assert(
    fc.property(fc.array(life, { maxLength: 8 }), fc.integer(), (lives, seed) => {
      const scheduler = createScheduler();
      const disk = createDisk(scheduler, createRandom(seed), diskDefaults);
      const failing = { kind: 'disk-error', share: 1 } as const;
      let [saved, durable] = [0, 0];
      const open = () => {
        const value = openDurableValue(disk, 'value', () => {});
        expect(String(value.found ?? '').length / growth).toBeGreaterThanOrEqual(durable);
        return value;
      };

      for (const { saves, syncsBeforeEnd, end } of lives) {
        const value = open();
        for (let sync = 0; sync < syncsBeforeEnd; sync++) {
          if (sync < saves) {
            const next = ++saved;
            value.save('x'.repeat(next * growth), () => {
              durable = next;
            });
          }
          scheduler.step();
        }
        if (end === 'power failure') disk.powerCut();
        disk.inject(failing);
        try {
          while (scheduler.step());
        } catch (error) {
          expect(String(error)).toMatch(/EIO/);
        }
        disk.heal(failing);
      }
      open();
    }),
    { seed: 1, numRuns: 500 },
  );
});
