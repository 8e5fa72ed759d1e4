// A key-value store on a small Raft, without snapshots or membership changes.
//
//   GET /kv/<key>   the value, or 404. A follower answers 421.
//   PUT /kv/<key>   stores the JSON body
//   GET /status     { "role": "leader", "term": 3 }
import { existsSync, fsyncSync, openSync, readFileSync, truncateSync, writeSync } from 'node:fs';
import { createServer, request as httpRequest } from 'node:http';
import { hostname } from 'node:os';
import { json, text } from 'node:stream/consumers';

// The deliberate bug: a leader answers reads from its memory, although it may have been replaced.
const readsThroughLog = process.env.FIXED === '1';

const self = hostname();
const peers = ['n1', 'n2', 'n3'].filter((node) => node !== self);
const majority = 2;
const heartbeatMs = 150;
const shortestTimeoutMs = 500;

// What must survive a crash. Each change is one line of the journal.
const state = { term: 0, vote: null, log: [{ term: 0 }] };
const journal = openJournal('/data');

const values = new Map();
const waiting = new Map();
let role = 'follower';
let applied = 0;
let followers = [];
let electionTimer;

function openJournal(folder) {
  const file = `${folder}/journal`;
  if (existsSync(file)) {
    // A power loss can leave a torn line at the end.
    const [whole] = /^(\{[^\0\n]*\}\n)*/.exec(readFileSync(file, 'utf8'));
    for (const line of whole.split('\n').slice(0, -1)) change(JSON.parse(line));
    truncateSync(file, Buffer.byteLength(whole));
  }
  const descriptor = openSync(file, 'a');
  fsyncSync(descriptor);
  fsyncSync(openSync(folder, 'r'));
  return descriptor;
}

function change({ from, entries, ...fields }) {
  Object.assign(state, fields);
  if (entries) state.log.splice(from, Infinity, ...entries);
}

function save(record) {
  writeSync(journal, `${JSON.stringify(record)}\n`);
  fsyncSync(journal);
  change(record);
}

function followIfNewer(term) {
  if (term <= state.term) return;
  save({ term, vote: null });
  role = 'follower';
}

/** Resolves to undefined if the peer does not answer, or the term has ended. */
async function ask(host, path, message) {
  const { term } = state;
  const options = { host, port: 8080, path, method: 'POST', signal: AbortSignal.timeout(shortestTimeoutMs) };
  const reply = await new Promise((resolve, reject) => {
    httpRequest(options, (response) => resolve(json(response)))
      .on('error', reject)
      .end(JSON.stringify({ ...message, term }));
  }).catch(() => undefined);
  followIfNewer(reply?.term ?? 0);
  return state.term === term ? reply : undefined;
}

function postponeElection() {
  clearTimeout(electionTimer);
  electionTimer = setTimeout(campaign, shortestTimeoutMs * (1 + Math.random()));
}

function campaign() {
  postponeElection();
  if (role === 'leader') return;
  role = 'candidate';
  save({ term: state.term + 1, vote: self });
  let votes = 1;
  peers.forEach(async (peer) => {
    const reply = await ask(peer, '/vote', { from: self, length: state.log.length, lastTerm: state.log.at(-1).term });
    if (!reply?.ok || role !== 'candidate' || ++votes < majority) return;
    role = 'leader';
    followers = peers.map((name) => ({ name, next: state.log.length, match: 0 }));
    void propose({});
  });
}

function onVote({ term, from, length, lastTerm }) {
  const isUpToDate = (lastTerm - state.log.at(-1).term || length - state.log.length) >= 0;
  if (term < state.term || !isUpToDate || (state.vote ?? from) !== from) return { ok: false };
  save({ vote: from });
  postponeElection();
  return { ok: true };
}

/** Resolves to whether the entry was committed. */
function propose(command) {
  const { term, log } = state;
  save({ from: log.length, entries: [{ ...command, term }] });
  followers.forEach(replicate);
  return new Promise((resolve) => waiting.set(log.length - 1, (entry) => resolve(entry.term === term)));
}

async function replicate(follower) {
  if (role !== 'leader' || follower.isBusy || !followers.includes(follower)) return;
  const { next: from } = follower;
  const entries = state.log.slice(from);
  follower.isBusy = true;
  const reply = await ask(follower.name, '/append', { from, entries, before: state.log[from - 1].term, applied });
  follower.isBusy = false;
  if (reply === undefined) return;
  follower.next = reply.ok ? from + entries.length : reply.applied + 1;
  if (reply.ok) follower.match = follower.next - 1;
  // Of three nodes, the leader and one follower are a majority.
  if (state.log[follower.match].term === state.term) applyUpTo(follower.match);
  if (follower.next < state.log.length) void replicate(follower);
}

function onAppend({ term, from, entries, before, applied: committed }) {
  if (term < state.term) return { ok: false };
  role = 'follower';
  postponeElection();
  if (state.log[from - 1]?.term !== before) return { ok: false, applied };
  const known = entries.findIndex((entry, index) => state.log[from + index]?.term !== entry.term);
  if (known >= 0) save({ from: from + known, entries: entries.slice(known) });
  applyUpTo(Math.min(committed, from + entries.length - 1));
  return { ok: true };
}

function applyUpTo(index) {
  while (applied < index) {
    const entry = state.log[++applied];
    if (entry.key) values.set(entry.key, entry.value);
    waiting.get(applied)?.(entry);
    waiting.delete(applied);
  }
}

async function serve(request) {
  const { method, url } = request;
  const body = JSON.parse((await text(request)) || 'null');
  if (url === '/status') return [200, { role, term: state.term }];
  if (url === '/vote' || url === '/append') {
    followIfNewer(body.term);
    return [200, { ...(url === '/vote' ? onVote : onAppend)(body), term: state.term }];
  }
  if (!url.startsWith('/kv/')) return [404];
  if (role !== 'leader') return [421];
  if (method === 'PUT') return [(await propose({ key: url, value: body })) ? 200 : 421];
  if (readsThroughLog && !(await propose({}))) return [421];
  return [values.has(url) ? 200 : 404, values.get(url)];
}

createServer(async (request, response) => {
  const [status, body] = await serve(request).catch((error) => [500, error.message]);
  response.writeHead(status).end(JSON.stringify(body));
}).listen(8080);

setInterval(() => followers.forEach(replicate), heartbeatMs);
postponeElection();
