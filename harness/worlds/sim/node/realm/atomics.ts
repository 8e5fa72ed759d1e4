/** Waiting on shared memory. The threads of a process take turns between events, so one that blocks stops them all. */
import { hasThreads } from '../modules/worker-threads.ts';
import type { NodeProcess, Patch } from '../process.ts';
import { replaceInProcess, undoAll } from '../replace.ts';

type Waiting = [array: Int32Array, index: number, expected: number, ms?: number];

interface Waiter {
  readonly cell: Uint8Array;
  wake(result: string): void;
}

/** A shorter wait is taken for a sleep, as in a logger that tries a write again. */
const maxSleepMs = 100;

/** By main thread. */
const waiters = new WeakMap<NodeProcess, Set<Waiter>>();

export const atomicsPatch: Patch = () =>
  undoAll([
    replaceInProcess(Atomics, 'wait', (owner, parameters) => wait(owner, ...(parameters as Waiting))),
    replaceInProcess(Atomics, 'waitAsync' as 'wait', (owner, parameters) =>
      waitAsync(owner, ...(parameters as Waiting)),
    ),
    replaceInProcess(Atomics, 'notify', (owner, [array, index, count = Number.POSITIVE_INFINITY]) => {
      const cell = cellOf(array as Int32Array, index as number);
      const woken = [...(waiters.get(owner.main) ?? [])]
        .filter((one) => isSame(one.cell, cell))
        .slice(0, Number(count));
      for (const waiter of woken) waiter.wake('ok');
      return woken.length;
    }),
  ]);

function wait(owner: NodeProcess, ...[array, index, expected, ms = Number.POSITIVE_INFINITY]: Waiting): string {
  if (Atomics.load(array, index) !== expected) return 'not-equal';
  if (ms <= maxSleepMs || !hasThreads(owner)) {
    owner.clock.block(Math.max(0, ms) * 1e6);
    return 'timed-out';
  }
  const what = 'Atomics.wait for another thread';
  const advice = 'Turn off the synchronous mode of the logger or the pool, or run on containers.';
  if (!Number.isFinite(ms)) owner.refuse(what, advice);
  // A logger waits like this for its last lines, and copes with an error.
  const error = new Error(`${what} cannot be simulated`);
  owner.problems.explainAs(error, owner.refusal(what, advice));
  owner.machine.substitute('a blocking wait for a thread failed, so the last lines of a log may be missing');
  throw error;
}

function waitAsync(owner: NodeProcess, ...[array, index, expected, ms = Number.POSITIVE_INFINITY]: Waiting): object {
  if (Atomics.load(array, index) !== expected) return { async: false, value: 'not-equal' };
  if (ms <= 0) return { async: false, value: 'timed-out' };
  const all = waiters.get(owner.main) ?? new Set();
  waiters.set(owner.main, all);
  const value = new Promise<string>((resolve) => {
    const end = (): void => {
      for (const cancel of cancels) cancel();
      all.delete(waiter);
    };
    const wake = (result: string): void => {
      end();
      owner.machine.event(resolve)(result);
    };
    const waiter: Waiter = { cell: cellOf(array, index), wake };
    const cancels = [owner.machine.after(ms * 1e6, () => wake('timed-out')), owner.onDispose(end)];
    all.add(waiter);
  });
  return { async: true, value };
}

const cellOf = ({ buffer, byteOffset, BYTES_PER_ELEMENT }: Int32Array, index: number): Uint8Array =>
  new Uint8Array(buffer, byteOffset + index * BYTES_PER_ELEMENT, 1);

/** Each thread has its own object for the same memory, so only a write shows that two are one. */
function isSame(one: Uint8Array, other: Uint8Array): boolean {
  const before = Atomics.load(other, 0);
  Atomics.xor(one, 0, 1);
  const hasChanged = Atomics.load(other, 0) !== before;
  Atomics.xor(one, 0, 1);
  return hasChanged;
}
