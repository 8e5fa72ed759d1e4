// A retry, a pool, a loader and a batcher, each with the bugs that BUG selects.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { BUG } = process.env;
const noAnswer = 599;

async function post(path) {
  try {
    const response = await fetch(`http://v1/${path}`, { method: 'POST', signal: AbortSignal.timeout(2000) });
    await response.text();
    return response.status;
  } catch {
    return noAnswer;
  }
}

const lowestRetried = { 'above-400': 401, 'above-500': 501 }[BUG] ?? 500;
const waiting = [];
let free = 2;
const items = [];
const loaded = new Map();
let openBatch;

const routes = {
  async retry(key) {
    for (let attempt = 1; attempt <= 3; attempt++) {
      if (attempt > 1) await sleep(100);
      const status = await post(key);
      if (status < lowestRetried) return status === 200;
    }
    return BUG === 'swallows-failure';
  },
  async pool(key) {
    if (waiting.length === 3) return false;
    if (free > 0) free--;
    else await new Promise((resolve) => waiting.push(resolve));
    const status = await post(key);
    if (waiting.length > 0) waiting.shift()();
    else free++;
    return status === 200;
  },
  async load(key) {
    if (openBatch === undefined || openBatch.size === 5) {
      const batch = { keys: [], size: 0 };
      batch.status = sleep(500).then(() => {
        if (openBatch === batch) openBatch = undefined;
        return batch.keys.length > 0 ? post(batch.keys) : 200;
      });
      openBatch = batch;
    }
    if (!loaded.has(key) || BUG === 'counts-hits') openBatch.size++;
    if (!loaded.has(key)) {
      openBatch.keys.push(key);
      loaded.set(key, openBatch.status);
    }
    return (await loaded.get(key)) === 200;
  },
  submit(key) {
    items.push(key);
    if (items.length === 1) setTimeout(() => post(items.splice(0)), BUG === 'late-timer' ? 10_000 : 500);
    return true;
  },
};

createServer(async (request, response) => {
  const [, route, key] = request.url.split('/');
  const isOk = await routes[route]?.(key);
  response.writeHead(isOk === false ? 502 : 200).end();
}).listen(80);
