// A pool, a batcher and a cache, with the size and the time that SETTINGS gives.
import { createServer } from 'node:http';

const { size, ms, leaks } = JSON.parse(process.env.SETTINGS);
const post = (body, signal) => fetch('http://dep/', { method: 'POST', body, signal }).then((answer) => answer.text());

const expiries = new Map();
const items = [];
let inUse = 0;
let timer;

function flush() {
  clearTimeout(timer);
  post(items.splice(0).join(' ')).catch(() => {});
}

const routes = {
  async call(key) {
    if (inUse === size) return;
    inUse++;
    const signal = AbortSignal.timeout(ms);
    await post(key, signal).catch(() => {});
    if (!(leaks && signal.aborted)) inUse--;
  },
  submit(key) {
    if (items.push(key) === 1) timer = setTimeout(flush, ms);
    if (items.length === size) flush();
  },
  async read(key) {
    if (expiries.get(key) > performance.now()) return;
    await post(key);
    expiries.set(key, performance.now() + ms);
  },
};

createServer(async (request, response) => {
  const [, route, key] = request.url.split('/');
  await routes[route]?.(key);
  response.end();
}).listen(80);
