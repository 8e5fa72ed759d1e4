import pg from 'pg';
import { log } from './log.js';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 3000,
});

// An error event without a listener would end the process. The pool listens to a client only while it is idle.
pool.on('connect', (client) =>
  client.on('error', (error) => log('database connection lost', { error: error.message })),
);
pool.on('error', () => {});

/** A request that the shop declines. Its transaction is rolled back. */
export class Declined extends Error {}

export async function transaction(work) {
  const db = await pool.connect();
  let isReusable = false;
  try {
    await db.query('BEGIN');
    const result = await work(db);
    await db.query('COMMIT');
    isReusable = true;
    return result;
  } catch (error) {
    if (error instanceof Declined) {
      await db.query('ROLLBACK');
      isReusable = true;
    }
    throw error;
  } finally {
    // After any other error, the state of the connection is unknown. Closing it rolls the transaction back.
    db.release(!isReusable);
  }
}
