// rate-limiter-flexible 11.6.2: in memory, a duration of 30 days overflows the timer, and the count is reset at once.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { RateLimiterMemory } from 'rate-limiter-flexible';

async function admittedOf10(days) {
  const limiter = new RateLimiterMemory({ points: 2, duration: days * 24 * 3600 });
  let admitted = 0;
  for (let call = 0; call < 10; call++) {
    if (await limiter.consume('user').then(Boolean, () => false)) admitted++;
    await sleep(10);
  }
  return admitted;
}

assert.equal(await admittedOf10(24), 2);
assert.equal(await admittedOf10(30), 10);
console.log('A limit of 2 admitted 2 of 10 requests with a duration of 24 days, and all 10 with 30 days.');
