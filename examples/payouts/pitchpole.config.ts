import { createConnection, type RowDataPacket } from 'mysql2/promise';
import {
  action,
  composeFile,
  conserved,
  defineConfig,
  defineService,
  eventually,
  exactlyOnce,
  type Requests,
} from 'pitchpole';

/** The references of the transfers that the bank has made. */
async function transfers({ address }: Requests): Promise<string[]> {
  const response = await fetch(`http://${address('bank')}/transfers`, { signal: AbortSignal.timeout(2000) });
  if (!response.ok) throw new Error(`the bank returned HTTP ${response.status}`);
  return (await response.json()) as string[];
}

/** The sellers' balances plus their payouts. A single statement reads a consistent snapshot. */
async function money({ address }: Requests): Promise<number> {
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
  scenario: { rate: 30 },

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
    exactlyOnce('paid', { action: 'payout', read: transfers }),
    conserved('money', { read: money }),
    eventually('queue drains', { read: ({ get }) => get<number>('/backlog'), check: (backlog) => backlog === 0 }),
  ],
});

export default defineConfig({ targets: [payouts], builtIn: false, world: 'docker' });
