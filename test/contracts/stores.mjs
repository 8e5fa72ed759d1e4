// A bank with snapshots, a table with a lagging index, and a quorum store. KIND selects one, and BUG plants a common mistake.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { KIND: kind, BUG: bug } = process.env;
const file = '/tmp/state';
const saved = existsSync(file) ? readFileSync(file, 'utf8') : undefined;
const every = (ms, work) => setInterval(() => work().catch(() => {}), ms);

function bank() {
  const opening = Number(process.env.OPENING_BALANCE ?? 0);
  const opened = Array.from({ length: opening > 0 ? 40 : 0 }, (_, number) => [`a${number}`, opening]);
  const balances = saved === undefined ? Object.fromEntries(opened) : JSON.parse(saved);
  async function save() {
    const copy = { ...balances };
    if (bug === 'copies-slowly') for (const account in balances) copy[account] = await sleep(1, balances[account]);
    const handle = await open(bug === 'overwrites' ? file : `${file}.new`, 'w');
    await handle.writeFile(JSON.stringify(copy));
    if (bug !== 'no-sync') await handle.sync();
    await handle.close();
    if (bug !== 'overwrites') await rename(`${file}.new`, file);
    const folder = await open('/tmp');
    await folder.sync();
    await folder.close();
  }
  let saving = Promise.resolve();
  function snapshot() {
    saving = saving.then(save, save);
    return saving;
  }
  every(bug === 'late' ? 10_000 : 800, snapshot);
  function transfer({ input: { from, to, amount } }) {
    if (opening > 0 && balances[from] < amount) throw new Error('insufficient funds');
    balances[from] = (balances[from] ?? 0) - amount;
    balances[to] = (balances[to] ?? 0) + amount;
  }
  return { transfer, snapshot, read: () => balances };
}

function openRows() {
  const rows = new Map(
    (saved ?? '')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line)),
  );
  function store(key, value) {
    const kept = bug === 'cuts-long-texts' && typeof value === 'string' ? value.slice(0, 16_384) : value;
    appendFileSync(file, `${JSON.stringify([key, kept])}\n`);
    rows.set(key, value);
  }
  return { rows, store };
}

function table() {
  const { rows, store } = openRows();
  let index = new Map(rows);
  function write({ key, input }) {
    store(key, input);
    const delay = { late: 2500, 'swaps-in-a-copy': 0 }[bug] ?? 100 + 300 * Math.random();
    setTimeout(() => index.set(key, bug === 'reorders' ? input : rows.get(key)), delay);
  }
  async function rebuild() {
    index = new Map();
    const copy = await sleep(20, new Map(rows));
    index = bug === 'swaps-in-a-copy' ? copy : new Map(rows);
  }
  const find = ({ input }) => [...index.keys()].filter((key) => index.get(key) === input);
  return { write, delete: write, read: ({ key }) => rows.get(key), find, rebuild };
}

function replica() {
  const { rows, store } = openRows();
  const peers = ['a', 'b', 'c'];
  const call = async (peer, action, body) =>
    (
      await fetch(`http://${peer}:8080/${action}`, {
        method: 'POST',
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(500),
      })
    ).json();
  async function gather(action, body) {
    const answers = (await Promise.allSettled(peers.map((peer) => call(peer, action, body)))).flatMap(
      ({ value }) => value ?? [],
    );
    if (answers.length < ({ 'needs-all': 3, 'needs-one': 1 }[bug] ?? 2)) throw new Error('no quorum');
    return answers;
  }
  const isNewer = (a, b) =>
    a.version > b.version || (a.version === b.version && bug !== 'no-tie-break' && a.value > b.value);
  const get = ({ key }) => rows.get(key) ?? { version: 0, value: null };
  const put = ({ key, cell }) => Boolean(isNewer(cell, get({ key })) && store(key, cell));
  const newest = async (key) => (await gather('get', { key })).reduce((a, b) => (isNewer(a, b) ? a : b));
  const write = async ({ key, input }) =>
    gather('put', { key, cell: { version: (await newest(key)).version + 1, value: input } });
  async function repair() {
    for (const peer of peers) {
      for (const [key, cell] of await call(peer, 'all', {}))
        if (bug !== 'skips-tombstones' || cell.value !== null) put({ key, cell });
    }
  }
  every(1500, repair);
  const read = async ({ key }) => (await newest(key)).value;
  return { get, put, all: () => [...rows], write, delete: write, read, readCopy: (body) => get(body).value, repair };
}

const handlers = { bank, table, replica }[kind]();
createServer(async (request, response) => {
  try {
    const result = await handlers[request.url.slice(1)](await json(request));
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(result ?? null));
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(8080);
