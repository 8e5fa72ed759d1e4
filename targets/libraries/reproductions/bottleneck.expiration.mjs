// bottleneck 2.19.5: an expired job frees its slot while it is still running.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import Bottleneck from 'bottleneck';

let running = 0;
async function request() {
  running++;
  await sleep(60_000, undefined, { ref: false });
  running--;
}
const limiter = new Bottleneck({ maxConcurrent: 2 });

await Promise.allSettled(Array.from({ length: 10 }, () => limiter.schedule({ expiration: 20 }, request)));
assert.ok(running > 2, `only ${running} jobs are running`);
console.log(`${running} jobs are running with a maxConcurrent of 2.`);
