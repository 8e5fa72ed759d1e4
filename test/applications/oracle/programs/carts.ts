/** A service with carts in Redis. Its design says how it guards `add`, and how `pay` reaches the provider. */
import { randomBytes, randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { FlowDesign } from '../flows.ts';

const design = JSON.parse(process.argv[2] as string) as FlowDesign;
const redis = new Redis({ host: 'redis', autoResendUnfulfilledCommands: false, commandTimeout: 3000 }).on(
  'error',
  () => {},
);

const readThenWrite = async (cart: string): Promise<unknown> =>
  redis.hset(cart, 'quantity', Number(await redis.hget(cart, 'quantity')) + 2);
const ifUnchanged = `if redis.call('HGET', KEYS[1], 'quantity') == ARGV[1] then return redis.call('HINCRBY', KEYS[1], 'quantity', 2) end`;
let queue: Promise<unknown> = Promise.resolve();

const adders: Readonly<Record<FlowDesign['add'], (cart: string) => Promise<unknown>>> = {
  atomic: (cart) => redis.hincrby(cart, 'quantity', 2),
  optimistic: async (cart) => redis.eval(ifUnchanged, 1, cart, String(await redis.hget(cart, 'quantity'))),
  'local-lock'(cart) {
    queue = queue.catch(() => {}).then(() => readThenWrite(cart));
    return queue;
  },
  unguarded: readThenWrite,
};

async function charge(cart: string, key: string): Promise<void> {
  const headers = { 'content-type': 'application/json', 'idempotency-key': key };
  await fetch('http://pay.example/charges', { method: 'POST', headers, body: JSON.stringify({ cart }) });
}

const payers: Readonly<Record<FlowDesign['pay'], (cart: string) => Promise<unknown>>> = {
  'with-key': (cart) => charge(cart, cart).then(() => redis.hset(cart, 'paid', 1)),
  'from-outbox': (cart) => redis.multi().hset(cart, 'paid', 1).sadd('outbox', cart).exec(),
  'marked-first': async (cart) => (await redis.hsetnx(cart, 'paid', 1)) && charge(cart, cart),
  'without-key': async (cart) =>
    (await redis.hget(cart, 'paid')) ?? charge(cart, randomUUID()).then(() => redis.hset(cart, 'paid', 1)),
};

async function route(method: string | undefined, cart: string, step: string): Promise<unknown> {
  if (method === 'GET') {
    if (design.countsViews) await redis.incr('views');
    return { ...(await redis.hgetall(cart)), requestId: randomBytes(4).toString('hex'), now: new Date() };
  }
  if (step === 'add') return adders[design.add](cart);
  if (step === 'pay') return payers[design.pay](cart).then(() => ({}));
  const id = { serial: Date.now() % 1e6, uuid: randomUUID(), token: randomBytes(6).toString('base64') }[design.ids];
  return redis.hset(cart, { id, quantity: 1, createdAt: new Date().toISOString() });
}

async function work(): Promise<void> {
  if (design.hasHeartbeat) await redis.incr('uptime');
  for (const cart of design.pay === 'from-outbox' ? await redis.smembers('outbox') : []) {
    await charge(cart, cart);
    await redis.srem('outbox', cart);
  }
}

createServer(({ method, url = '' }, response) => {
  const [, cart = '', step = ''] = url.split('/');
  route(method, `cart:${cart}`, step).then(
    (body) => response.writeHead(body === null ? 409 : 200).end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  );
}).listen(8080);

for (;;) {
  await sleep(design.pollMs);
  await work().catch(() => {});
}
