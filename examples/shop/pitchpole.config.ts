import {
  action,
  atMostOnce,
  composeFile,
  conserved,
  defineConfig,
  defineService,
  exactlyOnce,
  httpClient,
  withinBounds,
} from 'pitchpole';

const shop = defineService({
  name: 'shop',
  ...composeFile(new URL('./compose.yaml', import.meta.url)),

  actions: {
    order: action({
      idempotent: true,
      // Seven customers in a row compete for the five units of an article.
      input: ({ random, index }) => ({ customer: `c${random.int(0, 9)}`, sku: `sku${Math.floor(index / 7)}` }),
      run: ({ key, input, post }) => post('/orders', input, { 'idempotency-key': key }),
    }),
  },

  invariants: [
    atMostOnce('charged', { action: 'order', read: ({ get }) => get('/reports/charges') }),
    exactlyOnce('shipped', { action: 'order', read: ({ get }) => get('/reports/shipments') }),
    conserved('money', { read: ({ get }) => get('/reports/money') }),
    withinBounds('stock', { min: 0, read: ({ get }) => get('/reports/stock') }),
  ],

  // A second workload: a read must never return a price that has been replaced.
  clients: {
    register: httpClient({
      read: async ({ key, get }) => (await get<{ price: number | null }>(`/prices/${key}`)).price,
      write: ({ key, input, put }) => put(`/prices/${key}`, { price: input }),
    }),
  },
});

export default defineConfig({ targets: [shop], builtIn: false, world: 'docker', publicVariables: ['BUG'] });
