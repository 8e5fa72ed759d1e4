import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createAlarm, createScheduler } from './scheduler.ts';

describe('the scheduler', () => {
  it('runs entries in time order, and in insertion order at equal times', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 20 }), { maxLength: 700 }), (times) => {
        const scheduler = createScheduler();
        const ran: [number, number][] = [];
        for (const [i, time] of times.entries()) scheduler.at(time, (seen) => ran.push([scheduler.now, seen]), i);
        while (scheduler.step());
        const expected = times.map((time, i): [number, number] => [time, i]).sort((a, b) => a[0] - b[0] || a[1] - b[1]);
        expect(ran).toEqual(expected);
      }),
    );
  });

  it('keeps that order while entries schedule others', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: -3, max: 9 }), { minLength: 1, maxLength: 500 }), (gaps) => {
        const scheduler = createScheduler();
        const pending: { time: number; sequence: number }[] = [];
        let scheduled = 0;
        const put = (gap: number): void => {
          const entry = { time: Math.max(scheduler.now + gap, scheduler.now), sequence: scheduled++ };
          pending.push(entry);
          scheduler.at(scheduler.now + gap, run, entry);
        };
        const run = (entry: { time: number; sequence: number }): void => {
          pending.sort((a, b) => a.time - b.time || a.sequence - b.sequence);
          expect(pending.shift()).toBe(entry);
          expect(scheduler.now).toBe(entry.time);
          for (let i = 0; i < 2 && gaps.length > 0; i++) put(gaps.pop() as number);
        };
        put(0);
        while (scheduler.step());
        expect(pending).toEqual([]);
      }),
    );
  });

  it('runs an entry in the past at the current time', () => {
    const scheduler = createScheduler();
    const seen: number[] = [];
    scheduler.at(10, () => scheduler.at(5, () => seen.push(scheduler.now), undefined), undefined);
    while (scheduler.step());
    expect(seen).toEqual([10]);
  });
});

describe('an alarm', () => {
  it('fires exactly at its last deadline, however often it was moved or cancelled', async () => {
    const move = fc.record({ at: fc.integer({ min: 0, max: 50 }), to: fc.option(fc.integer({ min: 0, max: 60 })) });
    await fc.assert(
      fc.property(fc.array(move, { maxLength: 40 }), (moves) => {
        const scheduler = createScheduler();
        const fired: number[] = [];
        const alarm = createAlarm(scheduler, () => fired.push(scheduler.now));
        const ordered = moves.map((step, i) => ({ ...step, i })).sort((a, b) => a.at - b.at || a.i - b.i);
        // At equal times moves run first, so the alarm fires if its deadline is still set after them.
        const expected: number[] = [];
        let deadline: number | undefined;
        for (let time = 0; time <= 60; time++) {
          for (const { at, to } of ordered) {
            if (at !== time) continue;
            deadline = to === null ? undefined : Math.max(to, time);
          }
          if (deadline === time) {
            expected.push(time);
            deadline = undefined;
          }
        }
        for (const { at, to } of ordered)
          scheduler.at(at, () => (to === null ? alarm.cancel() : alarm.set(to)), undefined);
        while (scheduler.step());
        expect(fired).toEqual(expected);
        expect(alarm.armed()).toBe(false);
      }),
    );
  });

  it('uses one heap entry while its deadline is postponed', () => {
    const scheduler = createScheduler();
    const alarm = createAlarm(scheduler, () => {});
    for (let i = 1; i < 1000; i++) alarm.set(i);
    expect(scheduler.size()).toBe(1);
  });

  it('can be set again from its own callback', () => {
    const scheduler = createScheduler();
    const fired: number[] = [];
    const alarm = createAlarm(scheduler, () => {
      fired.push(scheduler.now);
      if (fired.length < 4) alarm.set(scheduler.now + 10);
    });
    alarm.set(10);
    while (scheduler.step());
    expect(fired).toEqual([10, 20, 30, 40]);
  });
});
