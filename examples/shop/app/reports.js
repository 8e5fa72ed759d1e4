import { Router } from 'express';
import { pool } from './database.js';

/** Each report is a single statement, so it reads a consistent snapshot. */
const queries = {
  // The idempotency key of each charge: ["order-1", "order-2"]
  charges: "SELECT coalesce(json_agg(key), '[]') AS report FROM orders",
  // The idempotency key of each shipment: ["order-1"]
  shipments: "SELECT coalesce(json_agg(key), '[]') AS report FROM shipments JOIN orders ON id = order_id",
  // The sum of all accounts: 1000000
  money: 'SELECT sum(balance)::int AS report FROM accounts',
  // The remaining units of each article that has been ordered: { "sku0": 3 }
  stock:
    "SELECT coalesce(json_object_agg(sku, units), '{}') AS report FROM stock WHERE sku IN (SELECT sku FROM orders)",
};

export const reports = Router();

for (const [name, query] of Object.entries(queries)) {
  reports.get(`/${name}`, async (_request, response) => response.json((await pool.query(query)).rows[0].report));
}
