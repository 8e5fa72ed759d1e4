import pMap from 'p-map';
import { serve } from './serve.mjs';

async function ask(shard, key) {
  const response = await fetch(`http://shard-${shard}/${key}`);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

serve(async ({ path: [, key] }) => {
  const options = { concurrency: 2, signal: AbortSignal.timeout(1000) };
  return [200, await pMap([1, 2, 3, 4], (shard) => ask(shard, key), options)];
});
