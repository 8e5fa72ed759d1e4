/** `pitchpole/test`: run patterns from Vitest, Jest, `node:test` or any other test runner. */

import type { HoldsOptions } from '../controller/in-test.ts';

export type { HoldsOptions } from '../controller/in-test.ts';

/**
 * Runs the named targets or patterns, and resolves if all of them pass.
 *
 * @throws an error with the failure, the path of the report and the replay command.
 * @example
 * test('the store survives kills', () => holds('store/kill'), 120_000);
 */
export async function holds(names: string | readonly string[], options: HoldsOptions = {}): Promise<void> {
  // Loaded on first use, so that a config file can import this module without loading the controller.
  const { runInTest } = await import('../controller/in-test.ts');
  await runInTest([names].flat(), options);
}
