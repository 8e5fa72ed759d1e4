/** Generated services for the races that show in answers, in other schedules, in reads and at limits. Each has a buggy and a sound form. */
import { defineService, type Flow, type FlowOptions, flow } from '#api/index';
import { createRandom } from '#harness/core/util/random';

/** The one finding of the buggy form: its ID, its anomaly, and a part of its sentence. */
const kinds = {
  'server-error': ['server-error/main.act', 'server-error', /one got HTTP 500 after `INSERT passes` failed/],
  'quoted-error': ['server-error/main.act', 'server-error', /the database's error as HTTP 400/],
  'two-winners': ['race/main.act', 'two-winners', /both succeeded although only one can/],
  claim: ['race/main.act', 'two-winners', /^Two users' `act` requests/],
  'duplicate-value': ['race/main.act', 'duplicate-value', /both clients got the same `.*tickets\./],
  late: ['race/main.act+main.close', 'lost-update', /^`act` and `close` overlapped/],
  'lock-order': ['server-error/main.act', 'server-error', /deadlock/i],
  'reversed-list': ['server-error/main.act', 'server-error', /opposite orders.*deadlock/i],
  'swapped-fields': ['server-error/main.act', 'server-error', /opposite orders.*deadlock/i],
  'first-visit': ['server-error/main.show', 'server-error', /^Two `show` requests/],
  'first-use': ['server-error/main.show', 'server-error', /on a new stack/],
  'default-row': ['race/main.show', 'duplicate-effect', /on a new stack, and each created a row/],
  'on-demand': ['race/main.show', 'duplicate-effect', /each created a row of its own/],
  'guest-cart': ['race/main.show', 'duplicate-effect', /each created a row of its own/],
  'own-cache': ['race/main.act+main.show', 'stale-cache', /6 s later `show` still showed an old value/],
  'shared-cache': ['race/main.act+main.show', 'stale-cache', /6 s later `show` still showed an old value/],
  stock: ['race/main.act/at-limit', 'limit-exceeded', /^One place was left.*`places` set to 1/],
  quota: ['race/main.act/at-limit', 'limit-exceeded', /^One place was left, and both `act` requests got it/],
  'seeded-stock': ['race/main.act/at-limit', 'limit-exceeded', /^One place was left/],
} as const;

export interface TicketDesign {
  readonly kind: keyof typeof kinds;
  readonly isBuggy: boolean;
  /** The name of both the stock and a ticket's number. */
  readonly column: string;
  readonly stock: number;
  /** Of a refusal. */
  readonly status: number;
}

/** Both forms of every kind. The rest follows from the seed, and must make no difference. */
export function ticketDesignsOf(seed: number): readonly TicketDesign[] {
  const random = createRandom(seed);
  return (Object.keys(kinds) as TicketDesign['kind'][]).flatMap((kind) =>
    [true, false].map((isBuggy) => ({
      kind,
      isBuggy,
      column: random.pick(['places', 'last_id', 'age', 'n']),
      stock: random.pick([12, 500, 80_000]),
      status: random.pick([400, 403, 409, 422]),
    })),
  );
}

export const rightFindingsOf = ({ kind, isBuggy }: TicketDesign) => (isBuggy ? [kinds[kind]] : []);

export const program = new URL('./programs/tickets.cjs', import.meta.url);

const users = { count: 2, login: async ({ index }: { index: number }) => ({ headers: { 'x-user': `user${index}` } }) };

/** What the service has in every world. */
export function officeOf({ kind, stock }: TicketDesign, options: FlowOptions = {}) {
  const bodyOf = (id: number) => ({
    id,
    ...(kind === 'reversed-list' && { ids: [id, 1] }),
    ...(kind === 'swapped-fields' && { to: 1 }),
  });
  const start: Flow<null, { open: { id: number } }> = flow({ staleFor: '6s', ...options })
    .step('open', ({ post }) => post<{ id: number }>('/open', { price: 700, places: stock }))
    .step('act', ({ key, outputs, post }) => post('/act', { name: key, ...bodyOf(outputs.open.id) }));
  const steps = ['late', 'lock-order'].includes(kind)
    ? start.step('close', ({ outputs, post }) => post('/close', { id: outputs.open.id }))
    : start;
  return {
    name: 'tickets',
    nodes: ['api'],
    ...(kind !== 'guest-cart' && { users }),
    actions: { main: steps.read('show', ({ outputs, get }) => get(`/show/${outputs.open.id}`)) },
  };
}

export const ticketsOf = (design: TicketDesign, options?: FlowOptions) =>
  defineService({
    ...officeOf(design, options),
    programs: {
      db: { server: 'postgres', environment: { POSTGRES_HOST_AUTH_METHOD: 'trust' } },
      ...(design.kind.endsWith('cache') && { cache: { server: 'redis' } }),
      api: { entry: program, args: [JSON.stringify({ ...design, store: 'postgres' })], ports: [8080], after: ['db'] },
    },
  });
