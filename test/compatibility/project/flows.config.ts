/** A user's config file as it was written for `df2d2cfd`. Never edit it. */
import { atMostOnce, defineConfig, defineService, flow } from 'pitchpole';

const buy = flow()
  .step('pay', ({ key, post }) => post(`/tickets/${key}`), { idempotent: true })
  .read('ticket', ({ key, get }) => get(`/tickets/${key}`));

const common = {
  programs: { app: { entry: './tickets.mjs', ports: [8080] } },
  stubs: { 'pay.example': { 'POST /charges': () => ({}) }, 'print.example': { 'POST /jobs': () => ({}) } },
  actions: { buy },
};

const load = defineService({
  ...common,
  name: 'load',
  users: { count: 2, login: async ({ index }) => ({ bearer: `token-of-user-${index}` }) },
  invariants: [
    atMostOnce('charged', {
      action: 'buy.pay',
      async read({ stub }) {
        const charges = stub('pay.example').effects<{ ticket: string }>();
        return charges.map(({ body }) => body.ticket.slice('/tickets/'.length));
      },
    }),
  ],
  faults: ['none'],
  scenario: { duration: '2s', rate: 10 },
});

export default defineConfig({
  targets: [defineService({ ...common, name: 'tickets' }), defineService({ ...common, name: 'accepted' }), load],
  builtIn: false,
  world: 'sim',
  workers: 0,
  knownFailures: [{ pattern: 'accepted/races', finding: 'race/buy.pay', until: '2999-01-01', because: 'ticket 1234' }],
});
