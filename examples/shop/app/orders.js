import { bug } from './bug.js';
import { Declined, transaction } from './database.js';
import { log } from './log.js';

const unitPrice = 10;

/** Charges the customer for one unit and has it shipped. A repeated key returns the first order. */
export function placeOrder(redis, request) {
  // Bug: the lock does not reach the other replica.
  if (bug === 'local-lock') return withLocalLock(request.key, () => place(redis, request));
  return place(redis, request);
}

async function place(redis, { key, customer, sku }) {
  const order = await transaction(async (db) => {
    if (await isRepeat(db, key)) {
      const { rows } = await db.query('SELECT id FROM orders WHERE key = $1', [key]);
      return { id: rows[0].id, isNew: false };
    }
    await takeUnit(db, sku);
    const insert = 'INSERT INTO orders (key, customer, sku) VALUES ($1, $2, $3) RETURNING id';
    const [{ id }] = (await db.query(insert, [key, customer, sku])).rows;
    if (bug !== 'outbox') await db.query('INSERT INTO outbox (order_id) VALUES ($1)', [id]);
    await charge(db, customer);
    return { id, isNew: true };
  });
  log(order.isNew ? 'order placed' : 'order repeated', { key, order: order.id, sku });
  // Bug: a failure between the commit and the push loses the job, and a retry finds the order already placed.
  if (bug === 'outbox' && order.isNew) await redis.lpush('jobs', order.id);
  return order;
}

async function isRepeat(db, key) {
  if (bug === 'idempotency' || bug === 'local-lock') {
    // Bug: two concurrent requests both find no order.
    return (await db.query('SELECT FROM orders WHERE key = $1', [key])).rowCount > 0;
  }
  // The second insert of a key waits until the first one's transaction has ended.
  return (await db.query('INSERT INTO idempotency_keys VALUES ($1) ON CONFLICT DO NOTHING', [key])).rowCount === 0;
}

async function takeUnit(db, sku) {
  // Bug: without the row lock, two customers both see the last unit.
  const lock = bug === 'oversell' ? '' : 'FOR UPDATE';
  const [article] = (await db.query(`SELECT units FROM stock WHERE sku = $1 ${lock}`, [sku])).rows;
  if (article === undefined || article.units < 1) throw new Declined('out of stock');
  await db.query('UPDATE stock SET units = units - 1 WHERE sku = $1', [sku]);
}

async function charge(db, customer) {
  const debit = 'UPDATE accounts SET balance = balance - $2 WHERE name = $1 AND balance >= $2';
  if ((await db.query(debit, [customer, unitPrice])).rowCount === 0) throw new Declined('insufficient funds');
  await db.query("UPDATE accounts SET balance = balance + $1 WHERE name = 'shop'", [unitPrice]);
}

const locks = new Map();

async function withLocalLock(key, work) {
  while (locks.has(key)) await Promise.allSettled([locks.get(key)]);
  const result = work().finally(() => locks.delete(key));
  locks.set(key, result);
  return result;
}
