// cockatiel 3.2.1: a call that waits for a half-open circuit does not receive its abort signal. Fixed in 4.0.0.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConsecutiveBreaker, circuitBreaker, handleAll } from 'cockatiel';

const circuit = circuitBreaker(handleAll, { halfOpenAfter: 50, breaker: new ConsecutiveBreaker(1) });
await circuit.execute(() => Promise.reject(new Error('down'))).catch(() => {});
await sleep(100);

async function seesAbort() {
  const controller = new AbortController();
  return circuit.execute(({ signal }) => {
    controller.abort();
    return signal.aborted;
  }, controller.signal);
}
const trial = circuit.execute(() => sleep(50));
assert.equal(await seesAbort(), false, 'the waiting call received its signal');
await trial;
assert.equal(await seesAbort(), true);
console.log('A call that waited for the trial call missed its abort. A call through the closed circuit saw it.');
