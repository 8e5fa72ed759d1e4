/** A user's config file as it was written for `1f1cbc9`. Never edit it. */
import { action, atMostOnce, conserved, defineConfig, defineService, withinBounds } from 'pitchpole';

const service = (name: string, BUG = name) =>
  defineService({
    name,
    programs: {
      ledger: { entry: './ledger.mjs', ports: [8081] },
      api: { entry: './api.mjs', ports: [8080], after: ['ledger'], environment: { BUG } },
    },
    nodes: ['api'],
    clientNodes: ['api'],
    setup: ({ get }) => get('/charges'),
    actions: {
      order: action({
        input: ({ random }) => ({ amount: random.int(1, 9) }),
        run: ({ key, input, post }) => post(`/charges/${key}`, input, { 'idempotency-key': key }),
      }),
      browse: ({ get }) => get('/charges'),
    },
    invariants: [
      atMostOnce('charged', { action: 'order', read: ({ get }) => get('/charges') }),
      conserved('money', { read: async () => 100 }),
      withinBounds('charges', { min: 0, read: async ({ get }) => (await get<string[]>('/charges')).length }),
    ],
    faults: ['none', 'pause'],
    recordCalls: true,
    scenario: { duration: '2s', rate: 10 },
  });

export default defineConfig({
  targets: [service('sound'), service('retry'), service('twice'), service('full'), service('known', 'twice')],
  world: 'sim',
  workers: 0,
  knownFailures: [{ pattern: 'known/none', until: '2999-01-01', because: 'ticket 1234' }],
});
