// async-retry 1.3.3: `maxRetryTime` does not interrupt an attempt.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import retry from 'async-retry';

const start = performance.now();
const result = await retry(() => sleep(1000, 'finished'), { maxRetryTime: 100 });
assert.equal(result, 'finished');
console.log(`The call took ${Math.round(performance.now() - start)} ms with a maxRetryTime of 100 ms.`);
