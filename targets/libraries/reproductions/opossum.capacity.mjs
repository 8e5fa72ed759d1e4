// opossum 9.0.0: a call that times out frees its slot while its function is still running.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import CircuitBreaker from 'opossum';

let running = 0;
async function request() {
  running++;
  await sleep(60_000, undefined, { ref: false });
  running--;
}
const breaker = new CircuitBreaker(request, { capacity: 2, timeout: 20, errorThresholdPercentage: 100 });

for (let call = 0; call < 10; call++) await breaker.fire().catch(() => {});
breaker.shutdown();
assert.ok(running > 2, `only ${running} requests are running`);
console.log(`${running} requests are running with a capacity of 2.`);
