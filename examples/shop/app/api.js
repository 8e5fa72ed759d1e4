import express from 'express';
import { bug } from './bug.js';
import { Declined } from './database.js';
import { log } from './log.js';
import { placeOrder } from './orders.js';
import { getPrice, setPrice } from './prices.js';
import { connectRedis } from './redis.js';
import { reports } from './reports.js';

const redis = connectRedis();
const app = express();
app.use(express.json());

app.post('/orders', async (request, response) => {
  const key = request.get('Idempotency-Key');
  const { customer, sku } = request.body ?? {};
  if (!key || typeof customer !== 'string' || typeof sku !== 'string') {
    return response.status(400).json({ error: 'an order needs an Idempotency-Key header, a customer and a sku' });
  }
  const { id, isNew } = await placeOrder(redis, { key, customer, sku });
  response.status(isNew ? 201 : 200).json({ id });
});

app.put('/prices/:sku', async (request, response) => {
  const price = request.body?.price;
  if (!Number.isInteger(price)) return response.status(400).json({ error: 'the price must be an integer' });
  await setPrice(redis, request.params.sku, price);
  response.json({ price });
});

app.get('/prices/:sku', async (request, response) => {
  response.json({ price: await getPrice(redis, request.params.sku) });
});

app.use('/reports', reports);

app.use((error, request, response, _next) => {
  if (error instanceof Declined) return response.status(409).json({ error: error.message });
  log('request failed', { path: request.path, key: request.get('Idempotency-Key'), error: error.message });
  // The request may have taken effect, so this must not be a 4xx status. Only the body parser sets `status`.
  response.status(error.status ?? 503).json({ error: error.message });
});

const server = app.listen(8080, (error) => {
  if (error) throw error;
  log('listening', { bug });
});

process.on('SIGTERM', () => {
  server.close(() => process.exit());
  // `close` waits for keep-alive connections that were busy when it was called.
  setInterval(() => server.closeIdleConnections(), 50);
});
