/** Generated services for the tests that need no invariant. Their design says which findings are right. */
import { defineService, flow } from '#api/index';
import { createRandom } from '#harness/core/util/random';
import { tryPoints } from '../serial/try-points.ts';

const adders = ['unguarded', 'atomic', 'local-lock', 'optimistic'] as const;
const payers = ['with-key', 'marked-first', 'from-outbox', 'without-key'] as const;

export interface FlowDesign {
  readonly add: (typeof adders)[number];
  readonly pay: (typeof payers)[number];
  readonly replicas: number;
  readonly ids: 'serial' | 'uuid' | 'token';
  readonly hasHeartbeat: boolean;
  readonly countsViews: boolean;
  readonly pollMs: number;
}

/** Sixteen seeds in a row have every way to add with every way to pay. The rest must make no difference, except for a local lock. */
export function flowDesignOf(seed: number): FlowDesign {
  const random = createRandom(seed);
  return {
    add: adders[seed % 4] as FlowDesign['add'],
    pay: payers[(seed + Math.floor(seed / 4)) % 4] as FlowDesign['pay'],
    replicas: random.int(1, 2),
    ids: random.pick(['serial', 'uuid', 'token'] as const),
    hasHeartbeat: random.int(0, 1) === 1,
    countsViews: random.int(0, 1) === 1,
    pollMs: random.pick([300, 1000, 4000]),
  };
}

export const rightFindings = ({ add, pay, replicas }: FlowDesign) => ({
  races: [
    ...(add === 'unguarded' || (add === 'local-lock' && replicas > 1) ? ['race/buy.add'] : []),
    // `add` also works on a cart that is being opened.
    ...(add === 'unguarded' || add === 'local-lock' ? ['race/buy.add+buy.open'] : []),
    ...(pay === 'without-key' ? ['race/buy.pay'] : []),
  ],
  'all-or-nothing': pay === 'marked-first' || pay === 'without-key' ? ['partial-effect/buy.pay/api'] : [],
});

export const cartsOf = (design: FlowDesign) =>
  defineService({
    name: 'carts',
    programs: {
      redis: { server: 'redis' },
      api: {
        entry: new URL('./programs/carts.ts', import.meta.url),
        args: [JSON.stringify(design)],
        ports: [8080],
        replicas: design.replicas,
        after: ['redis'],
      },
    },
    nodes: ['api'],
    stubs: { 'pay.example': { idempotencyKey: 'Idempotency-Key', 'POST /charges': ({ id }) => ({ id }) } },
    actions: {
      buy: flow()
        .step('open', ({ key, post }) => post(`/${key}/open`))
        .step('add', ({ key, post }) => post(`/${key}/add`))
        .step('pay', ({ key, post }) => post(`/${key}/pay`), { idempotent: true })
        .read('cart', ({ key, get }) => get(`/${key}`)),
    },
  });

export async function findingsIn(design: FlowDesign) {
  const races = await tryPoints(cartsOf(design), 'races', 'sim');
  const faults = await tryPoints(cartsOf(design), 'all-or-nothing', 'sim');
  return { found: { races: races.ids, 'all-or-nothing': faults.ids }, doubts: [...races.doubts, ...faults.doubts] };
}
