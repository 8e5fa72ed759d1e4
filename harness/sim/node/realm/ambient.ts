/** The remaining ways in which shared functions reach real time, real randomness or the real process. */
import realProcess from 'node:process';
import type { Random } from '../../../core/util/random.ts';
import { timeoutSignal } from '../modules/timers.ts';
import type { NodeProcess, Patch } from '../process.ts';
import { replaceInProcess, undoAll } from '../replace.ts';

export const ambientPatch: Patch = () =>
  undoAll([
    replaceInProcess(Math, 'random', ({ machine }) => randomDouble(machine.random)),
    replaceInProcess(AbortSignal, 'timeout', (owner, [ms]) => timeoutSignal(owner, ms as number)),
    replaceInProcess(Atomics, 'wait', (owner, parameters) => waitAlone(owner, parameters)),
    replaceInProcess(Atomics, 'waitAsync' as 'wait', (owner) =>
      owner.refuse('Atomics.waitAsync', 'Use a timer instead.'),
    ),
    // `path.resolve` and `url.pathToFileURL` ask the real process.
    replaceInProcess(realProcess, 'cwd', (owner) => owner.process.cwd()),
    replaceInProcess(realProcess, 'emitWarning', (owner, [warning]) => {
      // Node emits its other warnings once per thread, so only the first run would see them.
      if ((warning as Error).name === 'MaxListenersExceededWarning') owner.process.emitWarning(warning as Error);
    }),
  ]);

/** Uses all 53 bits, because programs make identifiers from the digits. */
const randomDouble = (random: Random): number => random.unit() + Math.floor(random.unit() * 2 ** 21) / 2 ** 53;

/** No other thread exists that could end the wait, so it is a sleep. */
function waitAlone(owner: NodeProcess, [array, index, expected, ms = Number.POSITIVE_INFINITY]: unknown[]): string {
  if (Atomics.load(array as Int32Array, index as number) !== expected) return 'not-equal';
  owner.clock.block(Math.max(0, Number(ms)) * 1e6);
  return 'timed-out';
}
