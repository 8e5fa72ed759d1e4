/** A client program as the one who writes it meets it: what it is told, what it may say, and what its mistakes are called. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Client, Connection } from '../core/model/target.ts';
import type { Completion, Invocation, Json } from '../core/model/types.ts';
import { createRandom } from '../core/util/random.ts';
import { type ClientProgramOptions, clientProgram } from './client-program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-client-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A program in a few lines: `on` is called with each message, `say` prints an answer. */
const program = (on: string): readonly [string, ...string[]] => [
  process.execPath,
  '-e',
  `const say = (answer) => console.log(JSON.stringify(answer)); const told = [];
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const message = JSON.parse(line); told.push(message); (${on})(message);
  });`,
];

/** @param due gets what is to happen later, for the test to let it happen */
const connectionTo = (addresses: Readonly<Record<string, string>>, due: (() => void)[] = []): Connection => ({
  ...{ process: 0, node: 'n1', nodes: Object.keys(addresses), random: createRandom(1), now: () => 0 },
  after: (_delay, action) => void due.push(action),
  request: () => {},
  address: (to) => addresses[to] ?? '',
});

/** Resolves with the completion, rejects with what the run would be told. */
const ask = (client: Client, invocation: Partial<Invocation> = {}): Promise<Completion> =>
  new Promise((resolve, reject) => {
    const pending: unknown = client.invoke({ action: 'read', input: null, ...invocation }, resolve);
    Promise.resolve(pending).catch(reject);
  });

const opened = (on: string, options?: ClientProgramOptions): Client =>
  clientProgram(program(on), options)(connectionTo({ n1: 'a:1', n2: 'b:2' }), { stale: true });

test('it is told where the nodes are, and what to do', async () => {
  const client = opened("({ id }) => id && say({ id, type: 'ok', output: told })");
  const { output } = (await ask(client, { action: 'cas', key: 'k0', input: [1, 2], node: 'n2' })) as { output: Json };
  expect(output).toEqual([
    { type: 'open', client: 1, node: 'n1', addresses: { n1: 'a:1', n2: 'b:2' }, variant: { stale: true } },
    { type: 'invoke', id: 1, client: 1, node: 'n2', action: 'cas', key: 'k0', input: [1, 2] },
  ]);
  client.close();
});

test('it is told again where a node came back at another address', async () => {
  const addresses = { n1: 'a:1' };
  const factory = clientProgram(program("({ id }) => id && say({ id, type: 'ok', output: told.length })"));
  const client = factory(connectionTo(addresses), {});
  expect(await ask(client)).toEqual({ type: 'ok', output: 2 });
  expect(await ask(client)).toEqual({ type: 'ok', output: 3 });
  addresses.n1 = 'a:2';
  expect(await ask(client)).toEqual({ type: 'ok', output: 5 });
  client.close();
});

test('ok, fail and info are what they are, nothing is null, and whole numbers keep their digits', async () => {
  const client = opened(`({ id, action }) => {
    if (action === 'number') console.log('{"id":' + id + ',"type":"ok","output":9007199254740993}');
    else if (id) say(action === 'nothing' ? { id, type: 'ok' } : { id, type: action, error: 'why' });
  }`);
  expect(await ask(client, { action: 'nothing' })).toEqual({ type: 'ok', output: null });
  expect(await ask(client, { action: 'fail' })).toEqual({ type: 'fail', error: 'why' });
  expect(await ask(client, { action: 'info' })).toEqual({ type: 'info', error: 'why' });
  expect(await ask(client, { action: 'number' })).toEqual({ type: 'ok', output: '9007199254740993' });
  client.close();
});

test('one process for all clients has their operations at the same time', async () => {
  // It answers when it has three, the last one first.
  const answers =
    "told.filter(({ id }) => id).reverse().map(({ id, client }) => say({ id, type: 'ok', output: client }))";
  const factory = clientProgram(program(`({ id }) => id >= 3 && ${answers}`), { shared: true });
  const clients = [1, 2, 3].map(() => factory(connectionTo({ n1: 'a:1' }), {}));
  const outputs = await Promise.all(clients.map((client) => ask(client)));
  expect(outputs.map((completion) => (completion as { output: Json }).output)).toEqual([1, 2, 3]);
  const [one, ...others] = clients;
  for (const client of others) client.close();
  // A run may close a client more than once, and the others go on.
  for (const client of others) client.close();
  expect(one === undefined ? undefined : await ask(one)).toEqual({ type: 'ok', output: 1 });
  one?.close();
});

test('after an answer that never came nobody knows, and the next client has a process that listens', async () => {
  const on = "({ id, action }) => id && action !== 'hang' && say({ id, type: 'ok', output: process.pid })";
  const factory = clientProgram(program(on), { timeoutMs: 200 });
  const due: (() => void)[] = [];
  const open = (): Client => factory(connectionTo({ n1: 'a:1' }, due), {});
  const first = open();
  const before = await ask(first);
  const hanging = ask(first, { action: 'hang' });
  for (const action of due) action();
  expect(await hanging).toEqual({ type: 'info', error: 'the client program gave no answer within 200 ms' });
  first.close();
  const second = open();
  const after = await ask(second);
  expect(after).not.toEqual(before);
  // One that owes nothing goes on with the next client.
  second.close();
  const third = open();
  expect(await ask(third)).toEqual(after);
  third.close();
});

test.each([
  ["() => { console.error('no such driver'); process.exit(3); }", /exited with code 3 .* no such driver/],
  ["() => console.log('connected')", 'printed a line that is not JSON: `connected`'],
  ["({ id }) => id && say({ id, type: 'ok', value: 5 })", 'has a field `value`, which means nothing'],
  ["({ id }) => id && say({ id, type: 'fail' })", 'says `fail` without an `error` that tells why'],
  ["({ id }) => id && say({ id: 7, type: 'ok' })", 'has the id 7, for which no answer is awaited'],
  ["({ id }) => id && say({ id, type: 'OK' })", 'has no `type` that is ok, fail or info'],
])('%s is told to the run, and to whoever comes later', async (on, sentence) => {
  const client = opened(on);
  await expect(ask(client)).rejects.toThrow(sentence);
  await expect(ask(client)).rejects.toThrow(sentence);
  client.close();
});

test('a program that is not there is told', async () => {
  const client = clientProgram(['no-such-program'])(connectionTo({ n1: 'a:1' }), {});
  await expect(ask(client)).rejects.toThrow('The client program `no-such-program` could not be started (ENOENT).');
  client.close();
});

test('nothing is left of it when no client is: no process, nor what it has started', async () => {
  const start = "require('node:child_process').spawn('sleep', ['1000'], { detached: true, stdio: 'ignore' }).pid";
  const log = join(folder, 'log');
  const on = `({ id }) => { if (!id) return; console.error('said'); say({ id, type: 'ok', output: [process.pid, ${start}] }); }`;
  const client = opened(on, { log });
  const { output } = (await ask(client)) as { output: readonly number[] };
  expect(output.every((id) => existsSync(`/proc/${id}`))).toBe(true);
  client.close();
  const left = (): string[] => readdirSync('/proc').filter((name) => output.includes(Number(name)));
  await expect.poll(left, { timeout: 20_000 }).toEqual([]);
  expect(readFileSync(log, 'utf8')).toBe('said\n');
});
