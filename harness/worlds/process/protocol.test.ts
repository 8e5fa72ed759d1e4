/** Behavior that Maelstrom programs rely on, each tested with a minimal program. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { createRecorder } from '../../core/history/history.ts';
import type { Json, JsonObject, NodeId } from '../../core/model/types.ts';
import type { World } from '../../core/model/world.ts';
import { createProcessWorld, type ProcessOptions } from './world.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-protocol-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
let world: World | undefined;
afterEach(async () => {
  await world?.close();
  world = undefined;
});

/** A minimal node with the given handlers. It responds to `init` unless they override that. */
const node = (handlers: string): ProcessOptions['command'] => [
  process.execPath,
  '-e',
  `let me, all, last = 0;
  const print = (text) => process.stdout.write(text + '\\n');
  const put = (dest, body, src = me) => print(JSON.stringify({ src, dest, body }));
  const reply = ({ src, body }, answer) => put(src, { ...answer, in_reply_to: body.msg_id });
  const waiting = new Map();
  const ask = (dest, body) => new Promise((done) => { waiting.set(++last, done); put(dest, { ...body, msg_id: last }); });
  const on = { init: (message) => reply(message, { type: 'init_ok' }), ${handlers} };
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const message = JSON.parse(line);
    const { body } = message;
    if (body.type === 'init') [me, all] = [body.node_id, body.node_ids];
    if (waiting.has(body.in_reply_to)) waiting.get(body.in_reply_to)(body);
    else on[body.type]?.(message, line);
  });`,
];

const nodes = ['n0', 'n1', 'n2'];

async function open(handlers: string, options: Partial<ProcessOptions> = {}): Promise<void> {
  const roles = Object.fromEntries(nodes.map((id) => [id, 'node']));
  const target = {
    name: 'probe',
    kind: 'system',
    worlds: ['process'],
    defaultNodes: 3,
    roles: () => roles,
    reference: {},
    clients: {},
    patterns: [],
  } as const;
  const header = { target: 'probe', world: 'process', seed: 5, variant: {}, nodes, concurrency: 1 } as const;
  world = await createProcessWorld({
    target,
    variant: {},
    roles,
    seed: 5,
    messages: false,
    recorder: createRecorder({ ...header, pitchpole: 2, workload: 'none', schedule: [] }),
    command: node(handlers),
    logs: join(folder, 'probe'),
    ...options,
  });
}

const ask = (to: NodeId, body: JsonObject): Promise<Json> =>
  new Promise((resolve) =>
    world
      ?.connection(0, to)
      .request(to, body, 10e9, (reply) => resolve(reply.kind === 'answer' ? reply.body : reply.kind)),
  );

test('setup requests wait for all nodes, so a node can contact a slow starter in response', async () => {
  await open(
    `init(message) { setTimeout(reply, me === 'n2' ? 400 : 0, message, { type: 'init_ok' }); },
    topology(message) { for (const other of all) put(other, { type: 'hello' }); reply(message, { type: 'topology_ok' }); },
    hello({ src }) { (on.greeted ??= []).push(src); },
    who(message) { reply(message, { type: 'who_ok', greeted: on.greeted.sort() }); }`,
    { setupMessages: () => [{ type: 'topology', topology: {} }] },
  );
  await world?.cluster.sleep(20e6);
  for (const id of nodes) expect(await ask(id, { type: 'who' })).toMatchObject({ greeted: nodes });
});

test('messages to a node that has not finished `init` are delivered afterwards', async () => {
  // n0 sends immediately, while the others take 200 ms to handle `init`.
  await open(
    `async init(message) {
      if (me === 'n0') for (const other of all) put(other, { type: 'early' });
      else await new Promise((done) => setTimeout(done, 200));
      on.ready = true;
      reply(message, { type: 'init_ok' });
    },
    early() { on.knew = on.ready === true; },
    order(message) { reply(message, { type: 'order_ok', order: on.knew ?? null }); }`,
  );
  for (const id of ['n1', 'n2']) expect(await ask(id, { type: 'order' })).toMatchObject({ order: true });
});

test('services respond to a node that has not finished `init`', async () => {
  await open(
    `async init(message) {
      await ask('lin-kv', { type: 'write', key: me, value: 1 });
      reply(message, { type: 'init_ok' });
    }`,
  );
  expect(world?.cluster.nodes).toEqual(nodes);
});

test('large integers keep their digits between nodes, services and clients', async () => {
  const digits = '9007199254740993';
  await open(
    `ask(message) { on.asker = message; put('n1', { type: 'pass' }); },
    pass({ src }) { print('{"src":"n1","dest":"' + src + '","body":{"type":"passed","id":${digits},"f":1.0}}'); },
    passed(_, line) {
      on.line = line;
      print('{"src":"n0","dest":"lin-kv","body":{"type":"write","key":1,"value":${digits},"msg_id":"a text"}}');
    },
    write_ok({ body }) { on.named = body.in_reply_to; put('lin-kv', { type: 'read', key: 1, msg_id: 7 }); },
    read_ok(_, line) {
      const whole = [on.line, line].map((text) => text.includes(':${digits}'));
      const response = { type: 'ask_ok', whole, float: on.line.includes('"f":1.0'), named: on.named, in_reply_to: on.asker.body.msg_id };
      const text = JSON.stringify({ src: me, dest: on.asker.src, body: response });
      print(text.replace('"whole"', '"id":${digits},"whole"'));
    }`,
  );
  expect(await ask('n0', { type: 'ask' })).toMatchObject({
    id: digits,
    whole: [true, true],
    float: true,
    named: 'a text',
  });
});

test("a forwarded request may keep the client's `src`, and the recipient responds to the client", async () => {
  await open(
    `who(message) { me === 'n0' ? reply(message, { type: 'who_ok', me }) : put('n0', message.body, message.src); },
    read(message) { put('lin-kv', message.body, message.src); }`,
  );
  expect(await ask('n2', { type: 'who' })).toMatchObject({ me: 'n0' });
  expect(await ask('n1', { type: 'read', key: 1 })).toMatchObject({ type: 'error', code: 20 });
});

test('a request to an unknown node gets an error, and other messages to it are dropped', async () => {
  await open(
    `async try(message) {
      put('n9', { type: 'one-way' });
      put('n9', { type: 'late_ok', msg_id: 100, in_reply_to: 3 });
      const { code } = await ask('n9', { type: 'request' });
      setTimeout(() => reply(message, { type: 'try_ok', code, others: on.others ?? 0 }), 20);
    },
    error() { on.others = (on.others ?? 0) + 1; }`,
  );
  expect(await ask('n0', { type: 'try' })).toMatchObject({ code: 1, others: 0 });
});

test.each([
  [
    'init(message) { reply(message, { type: "error", code: 13, text: "no disk" }); }',
    'responded with {"type":"error","code":13,"text":"no disk"',
  ],
  ['init(message) { me = ""; reply(message, { type: "init_ok" }); }', 'has the unknown `src` ""'],
  [
    'init(message) { put(message.src, { type: "init_ok", in_reply_to: String(message.body.msg_id) }); }',
    // The message names whichever node responds first.
    'as `in_reply_to`, but message IDs are numbers.',
  ],
  ['init(message) { me = "node"; reply(message, { type: "init_ok" }); }', 'has the unknown `src` "node"'],
])('%s is rejected', async (handlers, sentence) => {
  await expect(open(handlers)).rejects.toThrow(sentence);
});
