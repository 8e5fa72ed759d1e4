/**
 * Measures the speed-up from worker threads on histories with many keys of 500 operations each. Each history is checked in
 * the main thread, and then entirely by one worker, two workers, and one worker per core.
 *
 * Usage: `npm run bench:workers [-- keys…]`
 *
 * `CPU ms` is the sum over all threads. On a busy machine, it shows whether workers did more work or only waited for a core.
 */
import { availableParallelism, loadavg } from 'node:os';
import { checkOperations, type KeyValueInput, keyValue, type Operation } from 'pitchpole/porcupine-ts';
import { checkInWorkers } from 'pitchpole/porcupine-ts/workers';
import { openTable } from './checkers/table.ts';

const args = process.argv.slice(2).map(Number);
const sizes = args.length > 0 ? args : [10, 40, 160, 640];
const each = 500;
const clients = 12;
const budget = { configurations: 100_000_000 };
const model = { module: import.meta.resolve('pitchpole/porcupine-ts'), name: 'keyValue' };
const counts = [...new Set([1, 2, availableParallelism()])];

console.log(`${each} operations per key, ${clients} clients. Speed-up is relative to the warm main thread.`);
console.log(`Load average: ${(loadavg()[0] ?? 0).toFixed(1)} on ${availableParallelism()} cores.\n`);
const head = ['operations', 'threads', 'verdict', 'ms', 'CPU ms', 'cores', 'speed-up'];
const print = openTable(head, [10, 13, 7, 7, 7, 7, 6]);

for (const keys of sizes) {
  const history = Array.from({ length: keys }, (_, key) => ofKey(`k${key}`, key + 1)).flat();
  const inMain = async (): Promise<{ verdict: string }> => checkOperations(keyValue(), history, { budget });
  row(history.length, 'main, cold', await timed(inMain));
  const warm = await timed(inMain);
  row(history.length, 'main, warm', warm);
  for (const workers of counts) {
    const result = await timed(() => checkInWorkers(model, history, { workers, budget, keepFree: true }));
    row(history.length, `${workers} ${workers === 1 ? 'worker' : 'workers'}`, result, warm.ms / result.ms);
  }
}

interface Timed {
  readonly verdict: string;
  readonly ms: number;
  readonly cpuMs: number;
}

function row(operations: number, where: string, { verdict, ms, cpuMs }: Timed, faster?: number): void {
  const last = faster === undefined ? [] : [faster.toFixed(2)];
  print([`${operations}`, where, verdict, ms.toFixed(0), cpuMs.toFixed(0), (cpuMs / ms).toFixed(2), ...last]);
}

async function timed(work: () => Promise<{ verdict: string }>): Promise<Timed> {
  const before = process.cpuUsage();
  const start = performance.now();
  const { verdict } = await work();
  const ms = performance.now() - start;
  const { user, system } = process.cpuUsage(before);
  return { verdict, ms, cpuMs: (user + system) / 1000 };
}

/** Many clients concurrently append a few distinct strings, and some appends are lost, so reads constrain the order little. */
function ofKey(key: string, seed: number): Operation<KeyValueInput, string>[] {
  const random = createRandom(seed);
  const free = new Array<number>(clients).fill(0);
  const plans = Array.from({ length: each }, (_, i) => {
    const client = random(clients);
    const call = (free[client] as number) + random(5) + i / 1000;
    const effect = call + random(20);
    const end = effect + random(20);
    free[client] = end + 1;
    return {
      client,
      call,
      effect,
      end,
      isGet: random(12) === 0,
      value: 'aab'.slice(random(3)),
      isLost: random(10) === 0,
    };
  });
  let state = '';
  return plans
    .sort((a, b) => a.effect - b.effect)
    .map(({ client: process, call, end, isGet, value, isLost }) => {
      if (isGet) return { process, input: { action: 'get', key }, output: state, call, return: end };
      state += value;
      return { process, input: { action: 'append', key, value }, call, ...(isLost ? {} : { return: end }) };
    });
}

function createRandom(seed: number): (sides: number) => number {
  let state = seed;
  return (sides) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 4294967296) * sides);
  };
}
