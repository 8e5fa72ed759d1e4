// bottleneck 2.19.5: after the clock is set back, no job starts until the clock has caught up.
import assert from 'node:assert/strict';
import Bottleneck from 'bottleneck';

const limiter = new Bottleneck({ maxConcurrent: 2 });
await limiter.schedule(async () => {});

// Stands in for a change of the system clock, which would need privileges. Timers stay real.
const { now } = Date;
const start = performance.now();
Date.now = () => now() - 2000;
await limiter.schedule(async () => {});
const waited = Math.round(performance.now() - start);
assert.ok(waited > 1500, `the job waited only ${waited} ms`);
console.log(`An idle limiter delayed a job by ${waited} ms after the clock was set back by 2,000 ms.`);
