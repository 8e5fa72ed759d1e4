import { createConnection, type RowDataPacket } from 'mysql2/promise';
import {
  action,
  composeFile,
  conserved,
  defineConfig,
  defineService,
  eventually,
  exactlyOnce,
  type HttpRequests,
} from 'pitchpole';

/** The sellers' balances plus their payouts. A single statement reads a consistent snapshot. */
async function money({ address }: HttpRequests): Promise<number> {
  const db = await createConnection(`mysql://root:example-password@${address('db')}/payouts?connectTimeout=2000`);
  try {
    const sql = 'SELECT (SELECT sum(balance) FROM sellers) + (SELECT coalesce(sum(amount), 0) FROM payouts) AS total';
    const [[row]] = await db.query<RowDataPacket[]>({ sql, timeout: 2000 });
    return Number(row?.total);
  } finally {
    db.destroy();
  }
}

const payouts = defineService({
  name: 'payouts',
  ...composeFile(new URL('./compose.yaml', import.meta.url), { ports: { bank: [8000], db: [3306] } }),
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
    conserved('money', { read: money }),
    eventually('queue drains', { read: ({ get }) => get<number>('/backlog'), check: (backlog) => backlog === 0 }),
  ],
});

export default defineConfig({ targets: [payouts], builtIn: false, world: 'docker' });
