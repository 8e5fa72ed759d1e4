// A store of lists with transactions. n1 has the data, and the other nodes forward to it. FLAW is one of:
// - `takes-over`: a node that has not reached n1 for three seconds goes on alone.
// - `interleaves`: other transactions run between the steps of one.
// - `bad-compaction`: a compaction drops the last record from the file, which shows after a restart.
// - `followers-refuse`: only n1 serves, which is allowed.
// - `stays-read-only`: n1 takes no write after a restart.
import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { FLAW } = process.env;
const file = '/data/records';
const lists = {};
let reachedAt = Date.now();

const readRecords = () => readFileSync(file, 'utf8').split('\n').filter(Boolean);

function apply([verb, key, value]) {
  lists[key] ??= [];
  if (verb === 'append') lists[key].push(value);
  return [verb, key, verb === 'r' ? [...lists[key]] : value];
}

async function transact(steps) {
  if (steps.some(([verb]) => verb === 'append')) {
    if (FLAW === 'stays-read-only' && recovered.length > 0) throw new Error('read-only');
    appendFileSync(file, `${JSON.stringify(steps)}\n`);
  }
  const results = [];
  for (const step of steps) {
    results.push(apply(step));
    if (FLAW === 'interleaves') await sleep(1);
  }
  return results;
}

function compact() {
  const kept = FLAW === 'bad-compaction' ? readRecords().slice(0, -1) : readRecords();
  writeFileSync(`${file}.new`, `${kept.join('\n')}\n`);
  renameSync(`${file}.new`, file);
  return true;
}

async function forward(path, body) {
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(300) };
  const answer = await (await fetch(`http://n1${path}`, request)).json();
  reachedAt = Date.now();
  return answer;
}

async function answer(request) {
  if (request.url === '/status') return { leads: hostname() === 'n1' };
  if (FLAW === 'followers-refuse' && hostname() !== 'n1') throw new Error('not the leader');
  const body = await json(request);
  if (hostname() === 'n1') return request.url === '/compact' ? compact() : transact(body);
  if (FLAW === 'takes-over' && Date.now() - reachedAt > 3000) return transact(body);
  return forward(request.url, body);
}

mkdirSync('/data', { recursive: true });
writeFileSync('/data/server.pid', `${process.pid}`);
appendFileSync(file, '');
const recovered = readRecords().flatMap((line) => JSON.parse(line).map(apply));
if (FLAW === 'takes-over') setInterval(() => forward('/txn', []).catch(() => {}), 500);

createServer((request, response) =>
  answer(request).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  ),
).listen(80);
