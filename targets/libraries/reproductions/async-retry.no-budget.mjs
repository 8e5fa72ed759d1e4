// async-retry 1.3.3: calls share no retry budget, so an outage multiplies the load on a dependency.
import assert from 'node:assert/strict';
import retry from 'async-retry';

let attempts = 0;
async function request() {
  attempts++;
  throw new Error('overloaded');
}
const options = { retries: 5, minTimeout: 5 };

await Promise.allSettled(Array.from({ length: 100 }, () => retry(request, options)));
assert.equal(attempts, 600);
console.log(`100 failing calls made ${attempts} attempts.`);
