import { LRUCache } from 'lru-cache';
import { dependency, serve } from './serve.mjs';

async function ask(key, request) {
  const response = await fetch(`${dependency}/items/${key}`, request);
  if (!response.ok && response.status !== 404) throw new Error(`HTTP ${response.status}`);
  return { item: response.ok ? await response.json() : null };
}

const cache = new LRUCache({ max: 40, ttl: 2000, fetchMethod: (key) => ask(key) });

serve(async ({ path: [action, key], body }) => {
  if (action === 'read') return [200, (await cache.fetch(key))?.item ?? null];
  if (action === 'write') {
    await ask(key, { method: 'PUT', body: JSON.stringify(body) });
    cache.set(key, { item: body });
  }
  if (action === 'invalidate') cache.delete(key);
  if (action === 'refresh') await cache.fetch(key, { forceRefresh: true });
  if (action === 'clear') cache.clear();
  return [200];
});
