import { describe, expect, it } from 'vitest';
import { createLoadClock } from './load-clock.ts';

function clocks() {
  const world = { now: 0 };
  return { world, clock: createLoadClock(() => world.now) };
}

describe('the load clock', () => {
  it('follows the world clock by default', () => {
    const { world, clock } = clocks();
    world.now = 70;
    expect(clock.now()).toBe(70);
    expect(clock.await(90)).toBe(90);
  });

  it('runs faster during a surge', () => {
    const { world, clock } = clocks();
    world.now = 100;
    clock.pace(4);
    expect(clock.now()).toBe(100);
    expect(clock.await(140)).toBe(110);
  });

  it('skips no due time when a timer fires late', () => {
    const { world, clock } = clocks();
    clock.pace(4);
    world.now = 50;
    for (const due of [40, 80, 120, 160, 200]) {
      expect(clock.await(due)).toBeUndefined();
      expect(clock.now()).toBe(due);
    }
    expect(clock.await(240)).toBe(60);
  });

  it('drops overdue operations when the surge ends', () => {
    const { world, clock } = clocks();
    clock.pace(10);
    world.now = 5;
    expect(clock.await(20)).toBeUndefined();
    world.now = 100;
    clock.pace(1);
    expect(clock.now()).toBe(20);
    world.now = 130;
    expect(clock.now()).toBe(50);
  });

  it('advances during a surge even if nothing was due', () => {
    const { world, clock } = clocks();
    clock.pace(3);
    expect(clock.await(9000)).toBe(3000);
    world.now = 100;
    clock.pace(1);
    expect(clock.now()).toBe(300);
  });

  it('pauses while a herd gathers, and jumps when it is released', () => {
    const { world, clock } = clocks();
    world.now = 10;
    clock.pace(0);
    world.now = 500;
    expect(clock.now()).toBe(10);
    expect(clock.await(30)).toBe(Number.POSITIVE_INFINITY);
    clock.leap(30);
    expect(clock.now()).toBe(30);
    clock.pace(1);
    world.now = 510;
    expect(clock.now()).toBe(40);
  });
});
