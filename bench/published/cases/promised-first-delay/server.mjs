import retry from 'retry-as-promised';
import { dependency, serve } from './serve.mjs';

async function order(key) {
  const response = await fetch(`${dependency}/orders/${key}`, {
    method: 'POST',
    body: JSON.stringify({ key }),
    signal: AbortSignal.timeout(1000),
  });
  await response.text();
  if (response.status >= 500) throw new Error(`HTTP ${response.status}`);
  return [response.ok ? 200 : 502];
}

serve(({ path: [, key] }) => retry(() => order(key), { max: 3, backoffBase: 100, backoffExponent: 1.1 }));
