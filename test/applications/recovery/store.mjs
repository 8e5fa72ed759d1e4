// A store with a queue of jobs, and a worker for them. BUG selects a way in which they stay broken.
import {
  appendFileSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { BUG: bug, ROLE: role } = process.env;
const file = '/data/journal';
const wasRestarted = existsSync(file);
mkdirSync('/data', { recursive: true });
fsyncSync(openSync(file, 'a'));

const lines = readFileSync(file, 'utf8').split('\n');
const tail = lines.pop();
if (tail !== '' && bug === 'refuses-a-torn-tail') throw new Error('the last line is incomplete');
truncateSync(file, statSync(file).size - tail.length);
const rows = new Map(lines.map((line) => JSON.parse(line)));
const startedAt = Date.now();
const leases = new Map();
const keysWith = (value) => [...rows.keys()].filter((key) => rows.get(key) === value);

function store(key, value) {
  appendFileSync(file, `${JSON.stringify([key, value])}\n`);
  rows.set(key, value);
}

function expireLeases() {
  for (const [job, takenAt] of leases) if (Date.now() - takenAt > 2000) leases.delete(job);
}

const routes = {
  read(key) {
    if (bug === 'loses-a-key' && Date.now() - startedAt > 3000 && key === [...rows.keys()][0]) throw new Error('gone');
    return rows.get(key);
  },
  write(key, value) {
    if (bug === 'stops-writing' && Date.now() - startedAt > 2000) throw new Error('read only');
    if (bug === 'refuses-writes' && wasRestarted) throw Object.assign(new Error('conflict'), { status: 409 });
    store(key, JSON.parse(value));
  },
  delete(key) {
    if (bug === 'stops-deleting' && wasRestarted) throw new Error('no tombstones');
    store(key, null);
  },
  find: (value) => keysWith(Number(value)),
  compact() {
    const kept = bug === 'compacts-too-much' ? [] : [...rows];
    writeFileSync(file, kept.map((row) => `${JSON.stringify(row)}\n`).join(''));
  },
  publish(job) {
    expireLeases();
    store(job, 'waiting');
  },
  take() {
    if (bug !== 'needs-a-new-job') expireLeases();
    const jobs = keysWith('waiting').filter((job) => !leases.has(job));
    for (const job of jobs) leases.set(job, Date.now());
    return jobs;
  },
  finish: (job) => store(job, 'done'),
  done: () => [...keysWith('done'), ...keysWith('done')],
};

async function work() {
  const jobs = await (await fetch('http://api/take')).json();
  await sleep(300);
  for (const job of jobs) await (await fetch(`http://api/finish/${job}`)).text();
}

while (role === 'worker') await work().catch((error) => (bug === 'worker-exits' ? Promise.reject(error) : sleep(200)));
if (wasRestarted && bug === 'exits-at-restart') throw new Error('unexpected end of the journal');
if (wasRestarted) await sleep({ 'hangs-at-restart': 1e9, 'starts-slowly': 3000 }[bug] ?? 0);

createServer(({ url }, response) => {
  const [, route, ...parts] = url.split('/').map(decodeURIComponent);
  try {
    response.setHeader('content-type', 'application/json').end(JSON.stringify(routes[route](...parts) ?? null));
  } catch (error) {
    response.writeHead(error.status ?? 500).end(error.message);
  }
}).listen(80);
