import CircuitBreaker from 'opossum';
import { dependency, serve } from './serve.mjs';

async function charge(key) {
  const response = await fetch(`${dependency}/charges/${key}`, { method: 'POST' });
  await response.text();
  if (!response.ok) throw Object.assign(new Error(`HTTP ${response.status}`), { status: response.status });
}

const breaker = new CircuitBreaker(charge, {
  timeout: 1000,
  errorThresholdPercentage: 50,
  volumeThreshold: 6,
  rollingCountTimeout: 2000,
  resetTimeout: 1000,
  errorFilter: ({ status }) => status < 500,
});

serve(async ({ path: [, key] }) => [200, await breaker.fire(key)]);
