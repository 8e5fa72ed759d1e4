// Locks and a queue in one register, which three nodes replicate with CASPaxos. DESIGN lists how it differs from that:
// - `drops-silent`: a node that has been silent for a second no longer counts towards the majority.
// - `forgets`: nothing is read from the disk at a start.
// - `waits`: `acquire` waits, on a lease that began with the request. With `grants-expired`, it does not check that lease afterwards.
// - `consumes`: each node sends the events to the stub `sink`.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { hostname } from 'node:os';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const design = new Set(process.env.DESIGN.split(' '));
const nodes = ['n1', 'n2', 'n3'];
const me = hostname();
const leaseMs = 2000;
const file = '/data/register';
const silentSince = new Map();
const pending = [];
let isProposing = false;
let register = { promised: 0, accepted: 0, state: { locks: {}, token: 0, queue: [], batches: {} } };
mkdirSync('/data', { recursive: true });
if (existsSync(file) && !design.has('forgets')) register = JSON.parse(readFileSync(file, 'utf8'));

function vote({ ballot, state }) {
  if (ballot < register.promised) return null;
  register = { ...register, promised: ballot, ...(state && { accepted: ballot, state }) };
  writeFileSync(`${file}.new`, JSON.stringify(register));
  renameSync(`${file}.new`, file);
  return state ? true : register;
}

const post = (url, body) =>
  new Promise((resolve, reject) => {
    request(url, { method: 'POST', signal: AbortSignal.timeout(300) }, resolve)
      .on('error', reject)
      .end(JSON.stringify(body));
  });

async function askForVote(node, proposal) {
  if (node === me) return vote(proposal);
  if (!silentSince.has(node)) silentSince.set(node, Date.now());
  const answer = await post(`http://${node}/vote`, proposal).then(json);
  silentSince.delete(node);
  return answer;
}

/** Resolves with the votes of a majority, or with undefined. */
function collectVotes(proposal) {
  const members = nodes.filter((node) => !(design.has('drops-silent') && Date.now() - silentSince.get(node) > 1000));
  const votes = [];
  return new Promise((resolve) => {
    const asked = nodes.map(async (node) => {
      const answer = await askForVote(node, proposal);
      if (answer === null) resolve(undefined);
      else if (2 * votes.push(answer) > members.length) resolve(votes);
    });
    Promise.allSettled(asked).then(() => resolve(undefined));
  });
}

/** Applies the changes at most once, and resolves with their results. */
async function commit(changes) {
  const id = randomUUID();
  for (const deadline = Date.now() + 1000; Date.now() < deadline; await sleep(1 + 50 * Math.random())) {
    const ballot = Date.now() * nodes.length + nodes.indexOf(me);
    const votes = await collectVotes({ ballot });
    if (votes === undefined) continue;
    const state = structuredClone(votes.sort((a, b) => b.accepted - a.accepted)[0].state);
    state.locks = Object.fromEntries(Object.entries(state.locks).filter(([, { until }]) => until > Date.now()));
    if (state.batches[me]?.id !== id) state.batches[me] = { id, results: changes.map((change) => change(state)) };
    if (await collectVotes({ ballot, state })) return state.batches[me].results;
  }
  throw new Error('no majority');
}

async function propose() {
  isProposing = true;
  while (pending.length > 0) {
    await sleep(20);
    const batch = pending.splice(0);
    const results = commit(batch.map(({ change }) => change));
    for (const [position, { resolve }] of batch.entries()) resolve(results.then((all) => all[position]));
    await Promise.allSettled([results]);
  }
  isProposing = false;
}

const update = (change) =>
  new Promise((resolve) => {
    pending.push({ change, resolve });
    if (!isProposing) propose();
  });

const routes = {
  vote,
  async acquire({ key, owner }) {
    const until = Date.now() + leaseMs;
    for (;;) {
      const grant = await update((state) => {
        if (state.locks[key]?.until > Date.now()) return null;
        if (until <= Date.now() && !design.has('grants-expired')) return false;
        state.locks[key] = { owner, until };
        return { token: ++state.token };
      });
      if (grant !== null || !design.has('waits')) return grant ?? false;
      while (register.state.locks[key]?.until > Date.now()) await sleep(20);
    }
  },
  renew: ({ key, owner }) =>
    update(({ locks }) => {
      if (locks[key]?.owner !== owner) return false;
      locks[key].until = Date.now() + leaseMs;
      return true;
    }),
  release: ({ key, owner }) => update(({ locks }) => locks[key]?.owner === owner && delete locks[key]),
  publish: ({ id }) => update(({ queue }) => queue.push(id)),
  take: () => update(({ queue }) => queue.shift() ?? null),
};

createServer((incoming, response) =>
  json(incoming)
    .then((body) => routes[incoming.url.slice(1)](body))
    .then(
      (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
      () => response.writeHead(incoming.method === 'POST' ? 500 : 200).end(),
    ),
).listen(80);

async function consume() {
  const events = await update(({ queue }) => queue.slice(0, 50));
  if (events.length === 0) return;
  const response = await post('http://sink/', events);
  if (response.resume().statusCode >= 300) return;
  await update((state) => {
    state.queue = state.queue.filter((id) => !events.includes(id));
  });
}

while (design.has('consumes')) await Promise.allSettled([consume(), sleep(1000)]);
