// p-queue 9.3.5: a task that times out frees its slot while it is still running.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import PQueue from 'p-queue';

let running = 0;
async function request() {
  running++;
  await sleep(2000);
  running--;
}
const queue = new PQueue({ concurrency: 2, timeout: 20 });

await Promise.allSettled(Array.from({ length: 10 }, () => queue.add(request)));
assert.ok(running > 2, `only ${running} tasks are running`);
console.log(`${running} tasks are running with a concurrency of 2.`);
