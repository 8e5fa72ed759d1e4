// A producer with an outbox, a broker, a consumer and a stream job. ROLE selects one, and BUG plants a common mistake.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { ROLE: role, BUG: bug } = process.env;
const file = '/tmp/state.json';
const state = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { log: [], offset: 0, sums: {} };

function save(value = state) {
  writeFileSync(`${file}.new`, JSON.stringify(value));
  renameSync(`${file}.new`, file);
}

const post = (url, body, headers) =>
  fetch(`http://${url}`, { method: 'POST', body: JSON.stringify(body), headers, signal: AbortSignal.timeout(5000) });
const unread = async () => (await post('broker:8080/read', { from: state.offset })).json();

const attempts = {};

async function mail({ id }) {
  attempts[id] = (attempts[id] ?? 0) + 1;
  if (bug === 'gives-up' && attempts[id] > 5) return;
  const response = await post('mail/send', { id }, bug === 'no-key' ? {} : { 'Idempotency-Key': id }).catch((error) => {
    if (bug !== (error.name === 'TimeoutError' ? 'swallows-timeouts' : 'swallows-disconnects')) throw error;
  });
  if (response === undefined) return;
  await response.text();
  if (response.status >= ({ 'swallows-errors': 600, 'retries-poison': 400 }[bug] ?? 500)) throw new Error('try again');
}

let lengthAtStart;
let lastContact = Date.now();

const work = {
  async api() {
    for (; bug !== 'dual-write' && state.offset < state.log.length; state.offset++)
      await (await post('broker:8080/append', state.log[state.offset])).text();
  },
  async worker() {
    if (state.rewinds) Object.assign(state, { rewinds: false, offset: 0, before: state.offset });
    if (bug === 'stops-reconnecting' && Date.now() - lastContact > 10_000) return;
    const batch = await unread();
    lastContact = Date.now();
    const next = state.offset + batch.length;
    lengthAtStart ??= next;
    if (bug === 'waits-for-news' && next === lengthAtStart) return;
    if (bug === 'commits-first') save({ ...state, offset: next });
    if (bug === 'replay-in-memory') save({ ...state, offset: Math.max(state.offset, state.before ?? 0) });
    if (bug === 'parallel') await Promise.all(batch.map(mail));
    else for (const event of batch) await mail(event);
    state.offset = next;
    save();
  },
  async job() {
    for (const { key, time, amount } of await unread()) {
      const start = time - (time % 60_000);
      state.sums[key + start] = { key, start, sum: (state.sums[key + start]?.sum ?? 0) + amount };
      state.offset++;
    }
  },
};

const routes = {
  async append(event) {
    if (!state.log.some(({ id }) => id && id === event.id)) state.log.push(event);
    save();
    if (role === 'api' && bug === 'dual-write') await post('broker:8080/append', event);
  },
  read: ({ from }) => state.log.slice(from),
  replay: () => save(Object.assign(state, { rewinds: true })),
  sums: () => Object.values(state.sums),
  async checkpoint() {
    const copy = structuredClone(state);
    if (bug === 'two-writes' && existsSync(file))
      save({ ...JSON.parse(readFileSync(file, 'utf8')), offset: copy.offset });
    await sleep(100);
    save(copy);
  },
};

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify((await routes[request.url.slice(1)]?.(await json(request))) ?? null));
  } catch {
    response.writeHead(500).end();
  }
}).listen(8080);
process.on('SIGTERM', () => process.exit());

while (work[role]) await Promise.allSettled([work[role](), sleep(200)]);
