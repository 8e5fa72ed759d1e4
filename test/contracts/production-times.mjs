// A limiter, a cache and a lock, with the time and the design that SETTINGS gives.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { ms, design } = JSON.parse(process.env.SETTINGS);
const limit = 3;
const table = new Map();
let requests = 0;

if (design === 'polls') setInterval(() => {}, 10);

const routes = {
  async request(key) {
    requests++;
    if (design === 'hangs once' && requests === 30) await new Promise(() => {});
    if (design === 'forgets users' && table.size >= 200) table.clear();
    const log = table.get(key) ?? [];
    const wait = Math.max(0, (log.at(-limit) ?? 0) + ms - Date.now());
    if (wait > 0 && design === 'answers in the body') return { allowed: false };
    if (wait > 0 && design !== 'delays') return false;
    table.set(key, [...log, Date.now() + wait]);
    if (wait > 0) await sleep(wait);
    return true;
  },
  async read(key) {
    const isFresh = () => table.get(key) > Date.now();
    if (isFresh()) {
      if (design === 'reads the clock twice' && !isFresh()) throw new Error('no value');
      return true;
    }
    const answer = await fetch('http://dep/', { method: 'POST', body: key });
    await answer.text();
    if (!answer.ok) throw new Error('the load failed');
    table.set(key, Date.now() + ms);
    return true;
  },
  async acquire(key, owner) {
    if (table.get(key)?.until > Date.now()) return false;
    table.set(key, { owner, until: Date.now() + ms });
    return true;
  },
  async release(key, owner) {
    return table.get(key)?.owner === owner && table.delete(key);
  },
};

createServer(async (request, response) => {
  const [, route, key, owner] = request.url.split('/');
  try {
    const result = await routes[route](key, owner);
    response.setHeader('content-type', 'application/json').end(JSON.stringify(result));
  } catch {
    response.writeHead(500).end();
  }
}).listen(80);
