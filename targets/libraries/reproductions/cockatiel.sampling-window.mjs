// cockatiel 3.2.1: after an idle period, a SamplingBreaker still counts failures that are older than its duration.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { CircuitState, circuitBreaker, handleAll, SamplingBreaker } from 'cockatiel';

const circuit = circuitBreaker(handleAll, {
  halfOpenAfter: 60_000,
  breaker: new SamplingBreaker({ threshold: 0.5, duration: 1000, minimumRps: 10 }),
});
const fail = () => circuit.execute(() => Promise.reject(new Error('down'))).catch(() => {});

for (let call = 0; call < 9; call++) await fail();
assert.equal(circuit.state, CircuitState.Closed);
await sleep(2500);
await fail();
assert.equal(circuit.state, CircuitState.Open);
console.log(
  'The circuit opened on the only call in 2.5 s, with a duration of 1 s and a minimum of 10 calls per second.',
);
