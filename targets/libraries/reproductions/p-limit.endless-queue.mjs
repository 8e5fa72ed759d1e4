// p-limit 7.3.3: while the running calls hang, further calls wait in a queue that has no limit.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';

const limit = pLimit(2);
let rejected = 0;
for (let call = 0; call < 10_000; call++) limit(() => sleep(60_000, undefined, { ref: false })).catch(() => rejected++);

await sleep(200);
assert.deepEqual({ waiting: limit.pendingCount, rejected }, { waiting: 9998, rejected: 0 });
console.log(`${limit.pendingCount} calls are waiting behind 2 that hang, and none was rejected.`);
