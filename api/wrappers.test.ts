import { expect, it } from 'vitest';
import { runOnce } from './wrappers.ts';

it.each([
  [{ twin: 'flawed' }, 'twin'],
  [{ variant: { syncBeforeAck: false } }, 'as `variant`'],
])('`runOnce` refuses %j, with which it would run another test', async (given, problem) => {
  await expect(runOnce(given as never)).rejects.toThrow(problem);
});
