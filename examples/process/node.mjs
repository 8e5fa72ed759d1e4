/**
 * A JavaScript node for each Maelstrom workload, each with an optional bug. It has no dependencies.
 *
 *     pitchpole run -w process --workload g-set --nemesis partition --bin "node examples/process/node.mjs g-set"
 *     pitchpole run -w process --workload g-set --nemesis partition --bin "node examples/process/node.mjs g-set flawed"
 *
 * Messages are JSON lines on standard input and output, as described in Maelstrom's doc/protocol.md. Standard error is the
 * node's log. The working directory is private to the node and survives SIGKILL, so durable state goes there.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';

/** The messaging that all workloads share. */
const node = {
  id: '',
  ids: [],
  others: () => node.ids.filter((id) => id !== node.id),
  send: (dest, body) => process.stdout.write(`${JSON.stringify({ src: node.id, dest, body })}\n`),
  reply: ({ src, body }, answer) => node.send(src, { ...answer, in_reply_to: body.msg_id }),
  /** Sends a request and resolves with the response body, which may be an error. */
  ask: (dest, body) =>
    new Promise((resolve) => {
      lastId++;
      const id = lastId;
      waiting.set(id, resolve);
      node.send(dest, { ...body, msg_id: id });
    }),
  /** Runs an action periodically, starting at `init`. */
  every: (milliseconds, action) => timers.push([milliseconds, action]),
};
let lastId = 0;
const waiting = new Map();
const timers = [];

/** Writes atomically, so a node that is killed during the write keeps the previous value. */
function save(file, value) {
  writeFileSync(`${file}.part`, JSON.stringify(value));
  renameSync(`${file}.part`, file);
}

const load = (file, fallback) => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : fallback);

function echo(flawed) {
  let before;
  let count = 0;
  return {
    echo(message) {
      count++;
      // The flaw: every fifth response repeats the previous one.
      const text = flawed && count % 5 === 0 ? before : message.body.echo;
      before = message.body.echo;
      node.reply(message, { type: 'echo_ok', echo: text });
    },
  };
}

function uniqueIds(flawed) {
  const life = randomUUID();
  let count = 0;
  return {
    generate(message) {
      count++;
      // The flaw: the ID is a per-node counter without the node's name.
      node.reply(message, { type: 'generate_ok', id: flawed ? count : `${node.id}-${life}-${count}` });
    },
  };
}

function broadcast(flawed) {
  const values = load('values', []);
  const known = new Set(values.map((value) => JSON.stringify(value)));
  let neighbors = [];
  /** The values that each neighbor has not acknowledged yet. */
  const unacked = new Map();
  const learn = (received, source) => {
    const fresh = received.filter((value) => !known.has(JSON.stringify(value)));
    if (fresh.length === 0) return;
    values.push(...fresh);
    for (const value of fresh) known.add(JSON.stringify(value));
    save('values', values);
    for (const neighbor of neighbors.filter((other) => other !== source)) {
      unacked.get(neighbor).push(...fresh);
      node.send(neighbor, { type: 'gossip', values: fresh });
    }
  };
  const retransmit = () => {
    for (const [neighbor, left] of unacked) if (left.length > 0) node.send(neighbor, { type: 'gossip', values: left });
  };
  // The flaw: lost gossip is never retransmitted.
  if (!flawed) node.every(200, retransmit);
  return {
    topology(message) {
      neighbors = message.body.topology[node.id] ?? [];
      // Acknowledgements are not persisted, so everything is resent after a restart.
      for (const neighbor of neighbors) unacked.set(neighbor, [...values]);
      node.reply(message, { type: 'topology_ok' });
    },
    broadcast(message) {
      learn([message.body.message]);
      node.reply(message, { type: 'broadcast_ok' });
    },
    gossip({ src, body }) {
      learn(body.values, src);
      node.send(src, { type: 'ack', values: body.values });
    },
    ack({ src, body }) {
      const acked = new Set(body.values.map((value) => JSON.stringify(value)));
      unacked.set(
        src,
        (unacked.get(src) ?? []).filter((value) => !acked.has(JSON.stringify(value))),
      );
    },
    read: (message) => node.reply(message, { type: 'read_ok', messages: values }),
  };
}

function growOnlySet(flawed) {
  let elements = new Map(load('elements', []).map((element) => [JSON.stringify(element), element]));
  const change = (after) => {
    elements = after;
    save('elements', [...elements.values()]);
  };
  node.every(200, () => {
    for (const other of node.others()) node.send(other, { type: 'merge', elements: [...elements.values()] });
  });
  return {
    add(message) {
      const { element } = message.body;
      change(new Map(elements).set(JSON.stringify(element), element));
      node.reply(message, { type: 'add_ok' });
    },
    merge({ body }) {
      const theirs = body.elements.map((element) => [JSON.stringify(element), element]);
      // The flaw: the received set replaces the local one instead of being merged.
      change(new Map(flawed ? theirs : [...elements, ...theirs]));
    },
    read: (message) => node.reply(message, { type: 'read_ok', value: [...elements.values()] }),
  };
}

function counter(flawed) {
  /** A PN-counter: the known [increments, decrements] of each node. Both only grow. */
  let state = load('state', {});
  const total = () => Object.values(state).reduce((sum, [plus, minus]) => sum + plus - minus, 0);
  node.every(200, () => {
    for (const other of node.others()) node.send(other, { type: 'merge', state, total: total() });
  });
  return {
    add(message) {
      const { delta } = message.body;
      const [plus, minus] = state[node.id] ?? [0, 0];
      state[node.id] = [plus + Math.max(delta, 0), minus + Math.max(-delta, 0)];
      save('state', state);
      node.reply(message, { type: 'add_ok' });
    },
    merge({ body }) {
      if (flawed) {
        // The flaw: it merges by keeping the larger total.
        if (body.total > total()) state = { [node.id]: [Math.max(body.total, 0), Math.max(-body.total, 0)] };
      } else {
        for (const [other, [plus, minus]] of Object.entries(body.state)) {
          const before = state[other] ?? [0, 0];
          state[other] = [Math.max(before[0], plus), Math.max(before[1], minus)];
        }
      }
      save('state', state);
    },
    read: (message) => node.reply(message, { type: 'read_ok', value: total() }),
  };
}

/** Forwards every request to the linearizable `lin-kv` service. */
function linKv(flawed) {
  const cache = new Map();
  const forward = async (message) => {
    const { msg_id: _, ...request } = message.body;
    const key = JSON.stringify(request.key);
    // The flaw: reads come from a cache that other nodes never invalidate.
    if (flawed && request.type === 'read' && cache.has(key)) {
      node.reply(message, { type: 'read_ok', value: cache.get(key) });
      return;
    }
    const answer = await node.ask('lin-kv', request);
    if (answer.type !== 'error') cache.set(key, answer.value ?? request.value ?? request.to);
    node.reply(message, answer);
  };
  return { read: forward, write: forward, cas: forward };
}

async function stored(key, fallback) {
  const answer = await node.ask('lin-kv', { type: 'read', key });
  return answer.type === 'read_ok' ? answer.value : fallback;
}

/** Compare-and-set; returns whether it succeeded. The flaw: it writes without comparing. */
async function swapped(key, from, to, flawed = false) {
  if (flawed) {
    await node.ask('lin-kv', { type: 'write', key, value: to });
    return true;
  }
  const answer = await node.ask('lin-kv', { type: 'cas', key, from, to, create_if_not_exists: true });
  return answer.type === 'cas_ok';
}

/** The whole database is one value in `lin-kv`. A transaction reads it, changes a copy, and swaps it in. */
function transactions(flawed) {
  return {
    async txn(message) {
      for (let attempt = 0; attempt < 20; attempt++) {
        const before = await stored('all', {});
        const after = { ...before };
        const done = message.body.txn.map(([verb, key, value]) => {
          if (verb === 'append') after[key] = [...(after[key] ?? []), value];
          if (verb === 'w') after[key] = value;
          return [verb, key, verb === 'r' ? (after[key] ?? null) : value];
        });
        const changed = done.some(([verb]) => verb !== 'r');
        if (!changed || (await swapped('all', before, after, flawed))) {
          node.reply(message, { type: 'txn_ok', txn: done });
          return;
        }
        await pause(Math.random() * 10);
      }
      node.reply(message, { type: 'error', code: 30, text: 'conflict after 20 attempts' });
    },
  };
}

/** Each log is one list in `lin-kv`. A message's offset is its index. */
function kafka(flawed) {
  const remembered = new Map();
  return {
    async send(message) {
      const { key, msg } = message.body;
      for (let attempt = 0; attempt < 50; attempt++) {
        // The flaw: it appends to a cached copy of the log and overwrites the stored one.
        const log = flawed && remembered.has(key) ? remembered.get(key) : await stored(`log ${key}`, []);
        remembered.set(key, [...log, msg]);
        if (await swapped(`log ${key}`, log, remembered.get(key), flawed)) {
          node.reply(message, { type: 'send_ok', offset: log.length });
          return;
        }
        await pause(Math.random() * 10);
      }
      node.reply(message, { type: 'error', code: 30, text: 'conflict after 50 attempts' });
    },
    async poll(message) {
      const msgs = {};
      for (const [key, offset] of Object.entries(message.body.offsets)) {
        const log = await stored(`log ${key}`, []);
        msgs[key] = log.slice(offset, offset + 50).map((msg, index) => [offset + index, msg]);
      }
      node.reply(message, { type: 'poll_ok', msgs });
    },
    async commit_offsets(message) {
      for (const [key, offset] of Object.entries(message.body.offsets)) {
        for (;;) {
          const before = await stored(`committed ${key}`, -1);
          if (before >= offset || (await swapped(`committed ${key}`, before, offset))) break;
        }
      }
      node.reply(message, { type: 'commit_offsets_ok' });
    },
    async list_committed_offsets(message) {
      const offsets = {};
      for (const key of message.body.keys) {
        const offset = await stored(`committed ${key}`, -1);
        if (offset >= 0) offsets[key] = offset;
      }
      node.reply(message, { type: 'list_committed_offsets_ok', offsets });
    },
  };
}

const workloads = {
  echo,
  'unique-ids': uniqueIds,
  broadcast,
  'g-set': growOnlySet,
  'g-counter': counter,
  'pn-counter': counter,
  'lin-kv': linKv,
  'txn-list-append': transactions,
  'txn-rw-register': transactions,
  kafka,
};

const [name = '', variant] = process.argv.slice(2);
if (!Object.hasOwn(workloads, name)) {
  process.stderr.write(`usage: node.mjs WORKLOAD [flawed], with one of ${Object.keys(workloads).join(', ')}\n`);
  process.exit(64);
}
const handlers = workloads[name](variant === 'flawed');

createInterface({ input: process.stdin }).on('line', (line) => {
  const message = JSON.parse(line);
  const { type, in_reply_to: answered, msg_id: id } = message.body;
  if (answered !== undefined) {
    waiting.get(answered)?.(message.body);
    waiting.delete(answered);
  } else if (type === 'init') {
    node.id = message.body.node_id;
    node.ids = message.body.node_ids;
    for (const [milliseconds, action] of timers) setInterval(action, milliseconds);
    node.reply(message, { type: 'init_ok' });
  } else if (Object.hasOwn(handlers, type)) {
    handlers[type](message);
  } else if (id !== undefined) {
    node.reply(message, { type: 'error', code: 10, text: `no handler for ${type}` });
  }
});
