import { bug } from './bug.js';
import { pool } from './database.js';
import { log } from './log.js';

export async function setPrice(redis, sku, price) {
  await pool.query(
    `INSERT INTO prices (sku, price) VALUES ($1, $2)
     ON CONFLICT (sku) DO UPDATE SET price = $2, version = prices.version + 1`,
    [sku, price],
  );
  // Bug: a reader that has already loaded the old price puts it back after this delete.
  if (bug === 'cache') await redis.del(cacheKey(sku));
  log('price set', { sku, price });
}

/** Returns null if the article has no price. */
export async function getPrice(redis, sku) {
  const version = bug === 'cache' ? undefined : await versionOf(sku);
  const cached = await redis.get(cacheKey(sku, version));
  if (cached !== null) return Number(cached);

  const [row] = (await pool.query('SELECT price, version FROM prices WHERE sku = $1', [sku])).rows;
  if (row === undefined) return null;
  await redis.set(cacheKey(sku, row.version), row.price, 'EX', 60);
  log('price cached', { sku, price: row.price });
  return row.price;
}

/** With the row's version in the key, an entry never becomes wrong, so it needs no invalidation. */
const cacheKey = (sku, version) => (bug === 'cache' ? `price:${sku}` : `price:${sku}:${version}`);

async function versionOf(sku) {
  const { rows } = await pool.query('SELECT version FROM prices WHERE sku = $1', [sku]);
  return rows[0]?.version ?? 0;
}
