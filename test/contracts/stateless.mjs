// A lock, a mutex, a cache, a batcher and a mirror, each with the bugs that BUG selects.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { BUG } = process.env;
const post = (host, key) =>
  fetch(`http://${host}/${key}`, { method: 'POST', signal: AbortSignal.timeout(1000) })
    .then(async (response) => ({ status: response.status, body: await response.json() }))
    .catch(() => ({ status: 502, body: {} }));

const [leases, queues] = [new Map(), new Map()];
let [copying, queued, differences, isBroken] = [Promise.resolve(), 0, 0, false];

async function compare(key, expected) {
  const { status, body } = await post('v2', key);
  if (status !== expected.status || (BUG !== 'status-only' && body.total !== expected.body.total)) differences++;
  isBroken ||= status === 502 && BUG === 'stops-copying';
  queued--;
}

const owners = new Map();
const loads = new Map();

const routes = {
  async read(key) {
    if (!(loads.get(key)?.expiry > performance.now()))
      loads.set(key, { answer: post('v1', key), expiry: performance.now() + (BUG === 'expires-early' ? 1500 : 2000) });
    const load = loads.get(key);
    if ((await load.answer).status === 200) return true;
    if (BUG !== 'keeps-errors') load.expiry = 0;
    throw new Error('The load failed.');
  },
  async acquire(key) {
    while (leases.get(key) > performance.now()) await sleep(500);
    leases.set(key, performance.now() + (BUG === 'never-expires' ? 1e9 : 1000));
    return { id: key };
  },
  tryAcquire(key, owner) {
    if (leases.get(key) > performance.now()) return false;
    leases.set(key, performance.now() + 2000);
    owners.set(key, owner);
    return true;
  },
  acquireForLong(key, owner) {
    if (leases.get(key) > performance.now()) return false;
    leases.set(key, performance.now() + 30_000);
    owners.set(key, owner);
    if (BUG === 'keeps-timer') setTimeout(() => leases.delete(key), 30_000);
    return true;
  },
  renew(key, owner) {
    if (BUG === 'refuses-renewal') return false;
    if ((owners.get(key) !== owner && BUG !== 'anyone-renews') || !leases.has(key)) return false;
    if (BUG !== 'forgets-renewal') leases.set(key, performance.now() + 2000);
    return true;
  },
  releaseOwn: (key, owner) => owners.get(key) === owner && leases.delete(key),
  release: (key) => leases.delete(key),
  async enter(key) {
    if (!queues.has(key)) queues.set(key, { waiters: [], handovers: 0 });
    else await new Promise((resolve) => queues.get(key).waiters.push(resolve));
    return true;
  },
  leave(key) {
    const queue = queues.get(key);
    if (queue.waiters.length === 0) queues.delete(key);
    else if (++queue.handovers < 3 || BUG !== 'loses-wake-up') queue.waiters.shift()();
  },
  async submit(key) {
    if (isBroken) return true;
    if ((await post('v1', key)).status !== 200 && BUG === 'stops-flushing') isBroken = true;
    return true;
  },
  async call(key) {
    const answer = await post('v1', key);
    while (queued >= 200 && BUG === 'waits-when-full') await sleep(100);
    if (queued < 200 && !isBroken) {
      queued++;
      copying = copying.then(() => compare(key, answer));
    }
    return answer.body;
  },
  differences: () => differences,
};

createServer(async (request, response) => {
  const [, route, key, owner] = request.url.split('/');
  response.setHeader('content-type', 'application/json');
  try {
    response.end(JSON.stringify((await routes[route]?.(key, owner)) ?? null));
  } catch {
    response.writeHead(502).end();
  }
}).listen(80);
