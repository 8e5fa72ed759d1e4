import { pool } from './database.js';
import { log } from './log.js';

await pool.query({
  query_timeout: 60_000,
  text: `
    CREATE TABLE IF NOT EXISTS accounts (name text PRIMARY KEY, balance int NOT NULL);
    CREATE TABLE IF NOT EXISTS stock (sku text PRIMARY KEY, units int NOT NULL);
    CREATE TABLE IF NOT EXISTS prices (sku text PRIMARY KEY, price int NOT NULL, version int NOT NULL DEFAULT 1);
    CREATE TABLE IF NOT EXISTS idempotency_keys (key text PRIMARY KEY);
    CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, key text NOT NULL, customer text NOT NULL, sku text NOT NULL);
    CREATE INDEX IF NOT EXISTS orders_key ON orders (key);
    CREATE TABLE IF NOT EXISTS outbox (order_id int PRIMARY KEY, due timestamptz NOT NULL DEFAULT now());
    CREATE TABLE IF NOT EXISTS shipments (order_id int PRIMARY KEY);

    INSERT INTO accounts VALUES ('shop', 0) ON CONFLICT DO NOTHING;
    INSERT INTO accounts SELECT 'c' || n, 100000 FROM generate_series(0, 9) n ON CONFLICT DO NOTHING;
    INSERT INTO stock SELECT 'sku' || n, 5 FROM generate_series(0, 4999) n ON CONFLICT DO NOTHING;
  `,
});
await pool.end();
log('migrated');
