// rate-limiter-flexible 11.6.2: a penalty that takes a key beyond its limit prevents the block of `blockDuration`.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { RateLimiterMemory } from 'rate-limiter-flexible';

const limiter = new RateLimiterMemory({ points: 5, duration: 1, blockDuration: 60 });
const isAdmitted = (key, points = 1) =>
  limiter.consume(key, points).then(
    () => true,
    () => false,
  );
const keys = ['consumed 6', 'penalty of 5', 'penalty of 6'];

await isAdmitted('consumed 6', 6);
await limiter.penalty('penalty of 5', 5);
await limiter.penalty('penalty of 6', 6);
assert.deepEqual(await Promise.all(keys.map((key) => isAdmitted(key))), [false, false, false]);
await sleep(1500);
assert.deepEqual(await Promise.all(keys.map((key) => isAdmitted(key))), [false, false, true]);
console.log('After a penalty of 6 with a limit of 5, the key was admitted 1.5 s into a block of 60 s.');
