// opossum 9.0.0: one timeout aborts the shared signal, which is renewed only after the circuit has opened.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import CircuitBreaker from 'opossum';

const breaker = new CircuitBreaker((ms, signal) => sleep(ms, 'ok', { signal }), {
  timeout: 500,
  resetTimeout: 200,
  volumeThreshold: 10,
  autoRenewAbortController: true,
});
const call = (ms) => breaker.fire(ms, breaker.getSignal()).catch((error) => error.code);

assert.equal(await call(1), 'ok');
assert.equal(await call(5000), 'ETIMEDOUT');
let aborted = 0;
for (; !breaker.opened; aborted++) assert.equal(await call(1), 'ABORT_ERR');
assert.ok(aborted > 0);
await sleep(300);
assert.equal(await call(1), 'ok');
breaker.shutdown();
console.log(`One timeout aborted the next ${aborted} calls. Calls succeeded again after the circuit had opened.`);
