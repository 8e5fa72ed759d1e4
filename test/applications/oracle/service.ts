/** The test of a generated shop, written with the public API as a user would. It takes its own notes of what the clients saw. */
import assert from 'node:assert';
import {
  type ActionContext,
  action,
  always,
  atMostOnce,
  conserved,
  defineService,
  eventually,
  exactlyOnce,
  type HttpRequests,
  type Invariant,
  type Target,
  withinBounds,
} from '#api/index';
import type { Design, InvariantName } from './design.ts';

export interface Notes {
  /** Each attempt of the action `order`. It is `uncertain` until a response says otherwise. */
  readonly attempts: { readonly order: string; outcome: 'accepted' | 'declined' | 'uncertain' }[];
  /** What went wrong in the test's own code. */
  readonly incidents: Set<'failed assertion' | 'programming error' | 'misspelt name'>;
}

type Order = { readonly id: string | number; readonly cents: number };
type Input = { readonly cents: number };
type Backlog = number | string | number[] | { readonly waiting: number } | { readonly queue: Backlog };

export function serviceOf(design: Design, notes: Notes): Target {
  const program = (name: string) => ({ entry: new URL(`./programs/${name}.ts`, import.meta.url), ports: [8080] });
  const hasGateway = design.fault === 'partition' || design.fault === 'links';
  const invariants = invariantsOf(design, notes);
  const isMisspelt = design.defect === 'test-action-path';
  const browse = ({ get }: ActionContext) => get(isMisspelt ? misspell('/catalog', notes) : '/catalog');
  return defineService({
    name: 'shop',
    programs: {
      shop: { ...program('shop'), args: [JSON.stringify(design)], restart: 'always' },
      ...(hasGateway && { gateway: { ...program('gateway'), after: ['shop'] } }),
    },
    clientNodes: [hasGateway ? 'gateway' : 'shop'],
    actions: {
      order: action({
        weight: 3,
        idempotent: design.idempotent,
        input: ({ random }) => ({ cents: random.int(1, 999) }),
        run: (context) => placeOrder(context, design, notes),
      }),
      ...((design.browses || isMisspelt) && { browse }),
    },
    invariants: design.invariants.map((name) => invariants[name](name)),
    faults: [design.fault],
    // The three faults of `links` need the default duration.
    scenario: { rate: 8, recoverWithin: '15s', ...(design.fault !== 'links' && { duration: '6s' }) },
  });
}

async function placeOrder({ key, input, post }: ActionContext<Input>, design: Design, notes: Notes): Promise<Order> {
  const attempt: Notes['attempts'][number] = { order: key, outcome: 'uncertain' };
  notes.attempts.push(attempt);
  if (design.steps === 'cart, order') await post('/carts');
  const order = await post<Order>(`/orders/${key}/${input.cents}`).catch(
    (error: { status?: number; cause?: { code?: string } }) => {
      if ((error.status ?? 500) < 500 || error.cause?.code === 'ECONNREFUSED') attempt.outcome = 'declined';
      throw error;
    },
  );
  if (design.steps === 'order, receipt') await post(`/receipts/${key}`);
  if (design.defect === 'test-action-throws' && key === `order-${design.onset}`) throwTypeError(notes);
  if (order.cents !== input.cents) notes.incidents.add('failed assertion');
  assert.equal(order.cents, input.cents);
  attempt.outcome = 'accepted';
  return order;
}

function invariantsOf(design: Design, notes: Notes): Record<InvariantName, (name: string) => Invariant> {
  const { defect, amounts, ids } = design;
  const within = `${design.withinMs}ms` as const;
  const every = '700ms';
  const scale = amounts.startsWith('decimal') ? 100 : 1;
  let reads = 0;
  const view =
    <Value>(path: string) =>
    async ({ get }: HttpRequests): Promise<Value> => {
      const value = await get<Value>(defect === 'test-read-path' ? misspell(path, notes) : path);
      if (defect === 'test-read-throws' && ++reads === design.onset + 2) throwTypeError(notes);
      return value;
    };
  /** The values are numbers, numeric strings or BigInts, as a driver returns them whatever its types say. */
  const quantities =
    (path: string) =>
    async (requests: HttpRequests): Promise<Record<string, number>> => {
      const row = await view<Record<string, number>>(path)(requests);
      if (amounts !== 'bigint' || row === null) return row;
      const convert = (text: string) => (text === 'NaN' ? Number.NaN : BigInt(text)) as number;
      return Object.fromEntries(Object.entries(row).map(([name, value]) => [name, convert(String(value))]));
    };
  const charges = {
    action: 'order',
    read: view<Order['id'][]>('/charges'),
    ...(ids !== 'key' && { id: ({ output }: { output: Order }) => output.id }),
  };
  return {
    atMostOnce: (name) => atMostOnce(name, charges),
    exactlyOnce: (name) => exactlyOnce(name, { ...charges, within }),
    allCharged: (name) =>
      eventually(name, {
        within,
        read: charges.read,
        check(charged, history) {
          if (defect === 'test-action-name') notes.incidents.add('programming error');
          return history
            .requests(defect === 'test-action-name' ? 'orders' : 'order')
            .filter(({ outcome, output }) => outcome === 'accepted' && !charged.includes((output as Order).id))
            .map(({ key }) => ({ key, because: `${key} was not charged` }));
        },
      }),
    conserved: (name) =>
      conserved<Input>(name, {
        every,
        read: quantities('/money'),
        ...(design.deposits ? { change: { order: ({ input }) => input.cents / scale } } : { total: 0 }),
      }),
    withinBounds: (name) => withinBounds(name, { every, read: quantities('/stock'), max: design.stock / scale }),
    notOversold: (name) =>
      always(name, {
        every,
        async read(requests) {
          const row = await quantities('/stock')(requests);
          const fields = [defect === 'test-read-field' ? misspell('sold', notes) : 'sold', 'limit'];
          return row && fields.map((field) => (typeof row[field] === 'bigint' ? row[field] : Number(row[field])));
        },
        check(pair, history) {
          if (defect === 'test-check-throws' && history.requests('order').length > design.onset) throwTypeError(notes);
          return (pair?.[0] ?? 0) <= (pair?.[1] ?? 0);
        },
      }),
    drains: (name) =>
      eventually(name, { within, read: view<Backlog>('/backlog'), check: (backlog) => sizeOf(backlog) === 0 }),
  };
}

function sizeOf(backlog: Backlog): number {
  if (backlog === null || typeof backlog !== 'object') return Number(backlog);
  if (Array.isArray(backlog)) return backlog.length;
  return 'queue' in backlog ? sizeOf(backlog.queue) : backlog.waiting;
}

function misspell(name: string, { incidents }: Notes): string {
  incidents.add('misspelt name');
  return `${name}z`;
}

function throwTypeError({ incidents }: Notes): never {
  incidents.add('programming error');
  throw new TypeError("Cannot read properties of undefined (reading 'total')");
}
