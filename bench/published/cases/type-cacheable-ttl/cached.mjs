import NodeCache from 'node-cache';
import library from 'type-cacheable';

library.useNodeCacheAdapter(new NodeCache());

/** What `@Cacheable` does to a method. */
export function cached(load) {
  const decorate = library.Cacheable({ cacheKey: ([key]) => key, ttlSeconds: 2 });
  return decorate({}, 'load', { value: load }).value;
}
