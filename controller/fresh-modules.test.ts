import { expect, test } from 'vitest';
import { load, pathOf } from '../targets/systems/parts/library.ts';
import { forgetModules, noteModule, notingModules } from './fresh-modules.ts';

test("pitchpole's own import of a CommonJS module works after a driver that shares it was forgotten", async () => {
  noteModule(pathOf('ioredis'));
  await notingModules(async () => load('ioredis'));
  forgetModules();
  expect(load('@platformatic/kafka')).toHaveProperty('Connection');
});
