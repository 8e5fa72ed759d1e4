/** lru-cache in front of a store (https://github.com/isaacs/node-lru-cache). */
import { crashes } from '../../checkers/availability/crashes.ts';
import type { Environment, Node } from '../../harness/core/model/node.ts';
import { readSettings } from '../../harness/core/model/settings.ts';
import type { Scenario } from '../../harness/core/model/target.ts';
import type { Json, VariantSettings } from '../../harness/core/model/types.ts';
import { defineFlaw, definePattern, defineTarget } from '../catalogue/define.ts';
import { stampede } from '../mechanisms/cache/checkers/stampede.ts';
import { cache } from '../mechanisms/cache/patterns.ts';
import { reference as common } from '../mechanisms/cache/settings.ts';
import { createStore } from '../mechanisms/cache/store.ts';
import { createCalls } from '../mechanisms/parts/calls.ts';
import { field, numberField } from '../mechanisms/parts/fields.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { popularKeys } from './shared/scenarios.ts';
import { fileOf } from './shared/sources.ts';

interface LruCache {
  readonly LRUCache: new (options: {
    max: number;
    ttl: number;
    fetchMethod: (key: string) => Promise<Json>;
  }) => {
    fetch(key: string): Promise<Json | undefined>;
    get(key: string): Json | undefined;
    set(key: string, value: Json): void;
    delete(key: string): boolean;
  };
}

const reference = {
  ttlMs: common.ttlMs,
  /** Longer than a slow query. With a shorter timeout, a key is requested again while the store is still loading it. */
  timeoutMs: 1500,
  /** Let the cache load missing values, with `fetch` and `fetchMethod`. */
  fetches: true,
} as const;
const library: Package = { name: 'lru-cache', majors: [11] };
const version = 'lru-cache 11.6.2';

/** A write invalidates the query in flight and the next read starts another, so a few concurrent queries are legal. */
const scenario: Scenario = { ...popularKeys, checkers: [stampede({ atMost: 8 }), crashes()] };

function createFront(environment: Environment, variant: VariantSettings): Node {
  const settings = readSettings(reference, variant);
  const { LRUCache } = load<LruCache>(library, environment);
  const calls = createCalls<Json>(environment);
  const store = environment.nodes.find((node) => environment.roles[node] === 'store') ?? environment.self;
  const ask = (type: string, key: string, more: Readonly<Record<string, Json>> = {}): Promise<Json> =>
    new Promise((resolve, reject) => {
      const request = (id: number): Json => ({ type, id, key, ...more });
      calls.ask(store, request, settings.timeoutMs * 1e6, (answer) =>
        answer === undefined ? reject(new Error('timeout')) : resolve(answer),
      );
    });
  const query = async (key: string): Promise<Json> => field(await ask('load', key), 'value');
  const values = new LRUCache({ max: 1000, ttl: settings.ttlMs, fetchMethod: query });
  const read = async (key: string): Promise<Json> => {
    if (settings.fetches) return (await values.fetch(key)) ?? null;
    const known = values.get(key);
    if (known !== undefined) return known;
    const value = await query(key);
    values.set(key, value);
    return value;
  };
  const write = async (key: string, value: Json): Promise<Json> => {
    await ask('save', key, { value });
    values.delete(key);
    return null;
  };
  return {
    start() {},
    onMessage(from, body) {
      calls.hear(from, numberField(body, 'id', 0), field(body, 'answer'));
    },
    onRequest(body, reply) {
      const key = String(field(body, 'key'));
      const done = field(body, 'action') === 'read' ? read(key) : write(key, field(body, 'input'));
      done.then(
        (value) => reply({ outcome: 'ok', value }),
        () => reply({ outcome: 'timeout' }),
      );
    },
    inspect: () => ({ role: 'front', open: calls.open() }),
  };
}

export const lruCache = defineTarget({
  name: 'lru-cache',
  kind: 'library',
  worlds: ['sim'],
  install: installOf(library),
  roles: () => ({ f1: 'front', f2: 'front', s1: 'store' }),
  defaultNodes: 3,
  clientRole: 'front',
  reference,
  node: (environment, variant) =>
    environment.roles[environment.self] === 'store'
      ? createStore(environment, common)
      : createFront(environment, variant),
  clients: { register: cache.clients.register },
  patterns: [
    definePattern({
      id: 'lru-cache/stampede',
      title: 'lru-cache when popular keys expire',
      card: {
        section: fileOf(version, 'dist/esm/index.d.ts'),
        symptoms:
          'When a popular key expires, the store receives a burst of identical queries and slows down, which makes the burst larger.',
        causes:
          'With `get` followed by `set`, the cache does not know that a key is being loaded, so every miss starts its own query.',
        detection:
          'Look for concurrent queries for one key, and for peaks in the store’s load that repeat with the TTL.',
        prevention:
          'Load missing values with `fetch()` and `fetchMethod`. Concurrent readers of a key then share one query.',
      },
      worlds: ['sim'],
      flaws: [
        defineFlaw({
          name: 'get-and-set',
          about: 'with `get` and `set`, every cache miss queries the store, even if the key is already being loaded',
          switches: { fetches: false },
          expect: ['cache-stampede'],
          scenario,
          documentation: {
            isBroken: false,
            quote: 'Only `fetch()` is documented to share one load among concurrent readers of a key',
            source: fileOf(version, 'dist/esm/index.d.ts'),
          },
        }),
      ],
      controls: [
        {
          name: 'slow-store',
          about: 'the scenario of the built-in cache: a few hot keys and a store that becomes slow',
          scenario,
        },
      ],
    }),
  ],
});
