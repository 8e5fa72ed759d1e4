import { swr } from './cache.mjs';
import { dependency, serve } from './serve.mjs';

async function load(key) {
  const response = await fetch(`${dependency}/items/${key}`);
  if (!response.ok && response.status !== 404) throw new Error(`HTTP ${response.status}`);
  return { item: response.ok ? await response.json() : null };
}
process.on('unhandledRejection', () => {}); // a failed refresh in the background

serve(async ({ method, path: [, key], body }) => {
  if (method === 'GET') return [200, (await swr(key, () => load(key))).value.item];
  const { ok } = await fetch(`${dependency}/items/${key}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  await swr.delete(key);
  return [ok ? 200 : 502];
});
