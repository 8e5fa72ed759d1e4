import { action, composeFile, conserved, defineConfig, defineService, eventually, exactlyOnce } from 'pitchpole';

const payouts = defineService({
  name: 'payouts',
  ...composeFile(new URL('./compose.yaml', import.meta.url), { ports: { bank: [8000] } }),
  clientNodes: ['api'],
  scenario: { rate: 15 },

  actions: {
    payout: action({
      idempotent: true,
      input: ({ random }) => ({
        seller: random.pick(['ana', 'ben', 'chen', 'dara', 'eli']),
        amount: random.int(1, 99),
      }),
      run: ({ key, input, post }) => post('/payouts', input, { 'idempotency-key': key }),
    }),
  },

  invariants: [
    exactlyOnce('paid', { action: 'payout', read: ({ at }) => at('bank').get('/transfers') }),
    conserved('money', {
      // A single statement reads a consistent snapshot.
      read: ({ sql }) =>
        sql.value`SELECT sum(balance) + (SELECT coalesce(sum(amount), 0) FROM payouts.payouts) FROM payouts.sellers`,
    }),
    eventually('queue drains', { read: ({ get }) => get<number>('/backlog'), check: (backlog) => backlog === 0 }),
  ],
});

export default defineConfig({ targets: [payouts], builtIn: false, world: 'docker', publicVariables: ['BUG'] });
