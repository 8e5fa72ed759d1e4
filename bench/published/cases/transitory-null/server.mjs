import { createRequire } from 'node:module';
import { dependency, serve } from './serve.mjs';

async function load(key) {
  const response = await fetch(`${dependency}/items/${key}`);
  if (!response.ok && response.status !== 404) throw new Error(`HTTP ${response.status}`);
  return { item: response.ok ? await response.json() : null };
}
const cache = createRequire(import.meta.url)('transitory')
  .newCache()
  .maxSize(1000)
  .expireAfterWrite(2000)
  .withLoader(load)
  .build();

serve(async ({ method, path: [, key], body }) => {
  if (method === 'GET') return [200, (await cache.get(key))?.item ?? null];
  const { ok } = await fetch(`${dependency}/items/${key}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  cache.delete(key);
  return [ok ? 200 : 502];
});
