/** A short version of `bench/soak.ts`. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connectEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { type Compiled, compileController } from './compile.ts';
import { soak } from './schedule.ts';

const engine = connectEngine();
let compiled: Compiled;
beforeAll(async () => {
  compiled = await compileController();
});
afterAll(() => compiled.remove());

test('two concurrent random schedules, with all nemeses and with the severe preset, leave nothing behind', async () => {
  const soaked = await Promise.all([0, 1].map((seed) => soak(engine, compiled.program, seed)));
  for (const { run, broken, result, left } of soaked) {
    expect(broken).toBeUndefined();
    expect(run).toBeDefined();
    expect(result?.struck.length).toBeGreaterThan(0);
    expect(left).toEqual([]);
  }
});

test('a run leaves nothing behind if its controller is killed during active faults', async () => {
  const { run, killed, remained, left } = await soak(engine, compiled.program, 2, 4000);
  expect([run === undefined, killed, remained > 0]).toEqual([false, true, true]);
  expect(left).toEqual([]);
});
