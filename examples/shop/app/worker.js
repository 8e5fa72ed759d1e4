import { setTimeout as sleep } from 'node:timers/promises';
import { bug } from './bug.js';
import { pool, transaction } from './database.js';
import { log } from './log.js';
import { connectRedis } from './redis.js';

const batchSize = 200;
const redis = connectRedis();

/** Queues the orders in the outbox. A row stays there until its order is shipped, so a lost job is queued again. */
async function relay() {
  const claim = "UPDATE outbox SET due = now() + interval '5s' WHERE due <= now() RETURNING order_id";
  const ids = (await pool.query(claim)).rows.map((row) => row.order_id);
  if (ids.length > 0) await redis.lpush('jobs', ids);
}

/** Ships the oldest orders. Their jobs stay in Redis until then, and the primary key makes a second delivery harmless. */
async function ship() {
  const ids = [...new Set(await redis.lrange('jobs', -batchSize, -1))];
  if (ids.length === 0) return;
  await transaction(async (db) => {
    await db.query('INSERT INTO shipments SELECT unnest($1::int[]) ON CONFLICT DO NOTHING', [ids]);
    await db.query('DELETE FROM outbox WHERE order_id = ANY($1::int[])', [ids]);
  });
  for (const id of ids) log('order shipped', { order: Number(id) });
  await redis.multi(ids.map((id) => ['lrem', 'jobs', 0, id])).exec();
}

// Both steps are safe to interrupt.
process.on('SIGTERM', () => process.exit());
log('started', { bug });

for (;;) {
  for (const step of [relay, ship]) {
    try {
      await step();
    } catch (error) {
      log(`${step.name} failed`, { error: error.message });
      // Not a bug: the restart policy starts the worker again.
      if (bug === 'crash-only') process.exit(1);
    }
  }
  await sleep(100);
}
