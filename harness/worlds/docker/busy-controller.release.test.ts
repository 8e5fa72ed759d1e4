/** On an overloaded host the controller can stall for so long that the agent considers it dead. */
import { expect, test } from 'vitest';
import { createToyWorld } from './testing/toy-world.ts';

test('nodes that the agent removed are not reported as crashes, and the run fails with the reason', async () => {
  const world = await createToyWorld(1);
  try {
    const run = world.run(() => world.events('crashed').length > 0);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 13_000);
    await expect(run).rejects.toThrow(/^The host is overloaded: pitchpole stalled for 1\d(\.\d+)? s/);
  } finally {
    await world.close();
  }
});
