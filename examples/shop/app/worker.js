import { setTimeout as sleep } from 'node:timers/promises';
import { bug } from './bug.js';
import { pool, transaction } from './database.js';
import { log } from './log.js';
import { connectRedis } from './redis.js';

/** Queues the orders in the outbox. A row stays there until its order is shipped, so a lost job is queued again. */
async function relay(redis) {
  const { rows } = await pool.query(
    "UPDATE outbox SET due = now() + interval '2s' WHERE due <= now() RETURNING order_id",
  );
  if (rows.length > 0) await redis.lpush('jobs', ...rows.map((row) => row.order_id));
  await sleep(100);
}

/** Ships one order. Its job stays in Redis until then, and the primary key makes a second delivery harmless. */
async function ship(redis) {
  const id = (await redis.lindex('active', -1)) ?? (await redis.blmove('jobs', 'active', 'RIGHT', 'LEFT', 1));
  if (id === null) return;
  await transaction(async (db) => {
    await db.query('INSERT INTO shipments VALUES ($1) ON CONFLICT DO NOTHING', [id]);
    await db.query('DELETE FROM outbox WHERE order_id = $1', [id]);
  });
  await redis.lrem('active', 0, id);
  log('order shipped', { order: Number(id) });
}

async function repeat(step) {
  // A blocking command occupies its connection, so each loop has its own.
  const redis = connectRedis();
  for (;;) {
    try {
      await step(redis);
    } catch (error) {
      log(`${step.name} failed`, { error: error.message });
      // Not a bug: the restart policy starts the worker again.
      if (bug === 'crash-only') process.exit(1);
      await sleep(200);
    }
  }
}

// Both steps are safe to interrupt.
process.on('SIGTERM', () => process.exit());
log('started', { bug });
await Promise.all([repeat(relay), repeat(ship)]);
