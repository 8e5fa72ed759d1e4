// A store of registers. n1 has the data, and the other nodes forward to it. FLAWS lists what goes wrong: each has a `node`, a moment
// (`on`) and what the node `does` then. With `only`, that happens only in the run in which the node has drawn that ID.
import fs from 'node:fs';
import { open } from 'node:fs/promises';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const flaws = JSON.parse(process.env.FLAWS ?? '[]').filter(({ node }) => node === hostname());
const file = '/data/records';
let downUntil = 0;
let syncsLate = false;
let syncs = true;
let syncsDeletes = true;
let listens = true;
let stops = true;
/** Set if each write must reach n2 quickly. After one that has not, the node is down for this many milliseconds. */
let downAfterDelayMs;

function remembered(name, first) {
  const path = `/data/${name}`;
  if (!fs.existsSync(path)) writeDurably(path, JSON.stringify(first));
  return JSON.parse(fs.readFileSync(path, 'utf8'));
}

function writeDurably(path, text) {
  fs.writeFileSync(`${path}.new`, text, { flush: true });
  fs.renameSync(`${path}.new`, path);
  fs.fsyncSync(fs.openSync('/data', 'r'));
}

function end(code, ...lines) {
  for (const line of lines) console.error(line);
  process.exit(code);
}

const actions = {
  'exits cleanly': () => end(0),
  exits: () => end(1, 'Error: the peer is gone'),
  panics: ({ text = 'unreachable' }) => end(2, `panic: ${text}`, '', 'goroutine 1 [running]:', '\t/src/main.go:12'),
  throws: ({ text = 'Error' }) => {
    const Thrown = { [text]: class extends Error {} }[text];
    throw new Thrown('the index and the log disagree');
  },
  'exits with 0 after an uncaught error': () => process.on('uncaughtException', () => process.exit()),
  'logs an error and exits cleanly': () => end(0, 'TypeError: x is undefined'),
  'never stops': () => {
    stops = false;
  },
  'breaks an assertion': () => {
    const assertion = { message: 'no gap', assert_type: 'always', must_hit: true, hit: true, condition: false };
    const line = `${JSON.stringify({ antithesis_assert: assertion })}\n`;
    fs.appendFileSync(`${process.env.ANTITHESIS_OUTPUT_DIR}/sdk.jsonl`, line, { flush: true });
  },
  aborts: () => end(134),
  segfaults: () => end(139),
  'fails an assertion': () => end(1, 'AssertionError [ERR_ASSERTION]: false == true'),
  'goes down': ({ ms }) => {
    downUntil = Date.now() + ms;
  },
  'loses all': () => writeDurably(file, ''),
  'hides its first key until a restart': () => values.delete(values.keys().next().value),
  'syncs late': () => {
    syncsLate = true;
  },
  'never syncs': () => {
    syncs = false;
  },
  'syncs no delete': () => {
    syncsDeletes = false;
  },
  'needs a quick peer': ({ ms = 0 }) => {
    downAfterDelayMs = ms;
  },
  pads: () => writeDurably('/data/padding', 'some bytes'),
  'writes a pid file': () => {
    fs.rmSync('/data/server.pid', { force: true });
    fs.writeFileSync('/data/server.pid', '1');
  },
  'keeps busy': () => setInterval(() => Array.from({ length: 1e5 }, Math.sqrt), 1),
  'never listens': () => {
    listens = false;
    setInterval(() => {}, 1000);
  },
  spins: () => {
    for (;;);
  },
};

/** Each flaw happens once in a run. */
function reach(moment) {
  for (const [position, flaw] of flaws.entries()) {
    if (flaw.on !== moment || (flaw.only ?? id) !== id || fs.existsSync(`/data/done-${position}`)) continue;
    if (!flaw.repeats) writeDurably(`/data/done-${position}`, '');
    console.log(`it ${flaw.does} on ${moment}`);
    if (flaw.afterMs === undefined) actions[flaw.does](flaw);
    else setTimeout(() => actions[flaw.does](flaw), flaw.afterMs);
  }
}

fs.mkdirSync('/data', { recursive: true });
const isRestart = fs.existsSync(file);
const id = remembered('id', Math.floor(Math.random() * 1e9));
if (!isRestart) writeDurably(file, '');
reach('start');
if (isRestart) reach('restart');
const text = fs.readFileSync(file, 'utf8');
if (text !== '' && !text.endsWith('\n')) end(1, 'Error: the last record is torn');
const values = new Map(text.split('\n').filter(Boolean).map(JSON.parse));
const records = await open(file, 'a');
let lastWrite = Promise.resolve();

async function reachPeer() {
  try {
    await fetch('http://n2/status', { signal: AbortSignal.timeout(100) });
  } catch (error) {
    downUntil = Date.now() + downAfterDelayMs;
    throw error;
  }
}

async function write(key, value) {
  // A record fills more than one sector, so that a power cut can tear it.
  fs.appendFileSync(file, `${JSON.stringify([key, value]).padEnd(700)}\n`);
  const sync = syncs && (syncsDeletes || value !== null) && records.sync();
  if (!syncsLate) await sync;
  values.set(key, value);
}

async function answer(request) {
  const [, action, key] = request.url.split('/');
  if (action === 'status') return { id, leads: hostname() === 'n1' };
  const body = request.method === 'POST' ? await json(request) : null;
  if (action === 'term') return { term: { n2: 1, n3: 3, n4: 2 }[hostname()] };
  if (action === 'hook') return reach(key) ?? true;
  if (action !== 'read' && action !== 'write') return null;
  reach('request');
  if (Date.now() < downUntil) return sleep(downUntil - Date.now()).then(() => Promise.reject(new Error('down')));
  if (hostname() !== 'n1') {
    const forwarded = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(300) };
    return (await fetch(`http://n1${request.url}`, forwarded)).json();
  }
  if (action === 'write' && downAfterDelayMs !== undefined) await reachPeer();
  lastWrite = lastWrite.then(() => (action === 'write' ? write(key, body) : undefined));
  await lastWrite;
  return values.get(key) ?? null;
}

process.on('SIGTERM', () => reach('stop') ?? (stops && end(0)));
const server = createServer((request, response) =>
  answer(request).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  ),
);
if (listens) server.listen(80);
