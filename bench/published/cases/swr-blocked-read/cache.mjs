import { createRequire } from 'node:module';

const map = new Map();
export const swr = createRequire(import.meta.url)('stale-while-revalidate-cache').createStaleWhileRevalidateCache({
  storage: {
    getItem: (key) => map.get(key) ?? null,
    setItem: (key, value) => void map.set(key, value),
    removeItem: (key) => void map.delete(key),
  },
  minTimeToStale: 1000,
  maxTimeToLive: 3000,
});
