/** The protocol of client programs: what they receive, what they may respond, and how their errors are reported. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Client, Connection } from '../../core/model/target.ts';
import type { Completion, Invocation, Json } from '../../core/model/types.ts';
import { createRandom } from '../../core/util/random.ts';
import { type ClientProgramOptions, clientProgram } from './client-program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-client-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A minimal program. `on` is called with each message, and `say` prints a response. */
const program = (on: string): readonly [string, ...string[]] => [
  process.execPath,
  '-e',
  `const say = (answer) => console.log(JSON.stringify(answer)); const received = [];
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const message = JSON.parse(line); received.push(message); (${on})(message);
  });`,
];

/** @param due collects timer callbacks, so that the test can fire them */
const connectionTo = (addresses: Readonly<Record<string, string>>, due: (() => void)[] = []): Connection => ({
  process: 0,
  node: 'n1',
  nodes: Object.keys(addresses),
  random: createRandom(1),
  now: () => 0,
  after: (_delay, action) => void due.push(action),
  request: () => {},
  address: (to) => addresses[to] ?? '',
});

/** Resolves with the completion, or rejects with the error that would abort the run. */
const ask = (client: Client, invocation: Partial<Invocation> = {}): Promise<Completion> =>
  new Promise((resolve, reject) => {
    const pending: unknown = client.invoke({ action: 'read', input: null, ...invocation }, resolve);
    Promise.resolve(pending).catch(reject);
  });

const opened = (on: string, options?: ClientProgramOptions): Client =>
  clientProgram(program(on), options)(connectionTo({ n1: 'a:1', n2: 'b:2' }), { stale: true });

test("the program receives the nodes' addresses and the operation", async () => {
  const client = opened("({ id }) => id && say({ id, type: 'ok', output: received })");
  const { output } = (await ask(client, { action: 'cas', key: 'k0', input: [1, 2], node: 'n2' })) as { output: Json };
  expect(output).toEqual([
    { type: 'open', client: 1, node: 'n1', addresses: { n1: 'a:1', n2: 'b:2' }, variant: { stale: true } },
    { type: 'invoke', id: 1, client: 1, node: 'n2', action: 'cas', key: 'k0', input: [1, 2] },
  ]);
  client.close();
});

test('the program receives `open` again if an address changes', async () => {
  const addresses = { n1: 'a:1' };
  const factory = clientProgram(program("({ id }) => id && say({ id, type: 'ok', output: received.length })"));
  const client = factory(connectionTo(addresses), {});
  expect(await ask(client)).toEqual({ type: 'ok', output: 2 });
  expect(await ask(client)).toEqual({ type: 'ok', output: 3 });
  addresses.n1 = 'a:2';
  expect(await ask(client)).toEqual({ type: 'ok', output: 5 });
  client.close();
});

test('an error may have a kind', async () => {
  const client = opened("({ id }) => id && say({ id, type: 'fail', error: 'stale version', kind: 'precondition' })");
  expect(await ask(client)).toEqual({ type: 'fail', error: 'stale version', kind: 'precondition' });
  client.close();
});

test('completions keep their type, a missing output is null, and large integers keep their digits', async () => {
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

test('a shared process gets the operations of all clients concurrently', async () => {
  // It responds once it has three operations, in reverse order.
  const answers =
    "received.filter(({ id }) => id).reverse().map(({ id, client }) => say({ id, type: 'ok', output: client }))";
  const factory = clientProgram(program(`({ id }) => id >= 3 && ${answers}`), { shared: true });
  const clients = [1, 2, 3].map(() => factory(connectionTo({ n1: 'a:1' }), {}));
  const outputs = await Promise.all(clients.map((client) => ask(client)));
  expect(outputs.map((completion) => (completion as { output: Json }).output)).toEqual([1, 2, 3]);
  const [first, ...others] = clients;
  for (const client of others) client.close();
  // Closing a client twice must not affect the others.
  for (const client of others) client.close();
  expect(first === undefined ? undefined : await ask(first)).toEqual({ type: 'ok', output: 1 });
  first?.close();
});

test('a timeout is an info, and the next client gets a new process', async () => {
  const on = "({ id, action }) => id && action !== 'hang' && say({ id, type: 'ok', output: process.pid })";
  const factory = clientProgram(program(on), { timeoutMs: 200 });
  const due: (() => void)[] = [];
  const open = (): Client => factory(connectionTo({ n1: 'a:1' }, due), {});
  const first = open();
  const before = await ask(first);
  const hanging = ask(first, { action: 'hang' });
  for (const action of due) action();
  expect(await hanging).toEqual({ type: 'info', error: expect.stringContaining('200 ms'), kind: 'timeout' });
  first.close();
  const second = open();
  const after = await ask(second);
  expect(after).not.toEqual(before);
  // A process with no outstanding response is reused.
  second.close();
  const third = open();
  expect(await ask(third)).toEqual(after);
  third.close();
});

test.each([
  ["() => { console.error('no such driver'); process.exit(3); }", /exited with code 3 .* no such driver/],
  ["() => console.log('connected')", 'printed a line that is not JSON: `connected`'],
  ["({ id }) => id && say({ id, type: 'ok', value: 5 })", 'has the unknown field `value`'],
  ["({ id }) => id && say({ id, type: 'fail' })", 'has the type `fail` but no `error`'],
  ["({ id }) => id && say({ id, type: 'fail', error: '', kind: 'slow' })", 'has a `kind` other than timeout'],
  ["({ id }) => id && say({ id: 7, type: 'ok' })", 'has the `id` 7, which matches no open operation'],
  ["({ id }) => id && say({ id, type: 'OK' })", 'has a `type` other than ok, fail or info'],
])('%s fails this operation and all later ones', async (on, sentence) => {
  const client = opened(on);
  await expect(ask(client)).rejects.toThrow(sentence);
  await expect(ask(client)).rejects.toThrow(sentence);
  client.close();
});

test('a missing program is reported', async () => {
  const client = clientProgram(['no-such-program'])(connectionTo({ n1: 'a:1' }), {});
  await expect(ask(client)).rejects.toThrow('The client program `no-such-program` could not be started (ENOENT).');
  client.close();
});

test.skipIf(process.platform !== 'linux')(
  'the process and its descendants are gone after the last client closes',
  async () => {
    const start = "require('node:child_process').spawn('sleep', ['1000'], { detached: true, stdio: 'ignore' }).pid";
    const log = join(folder, 'log');
    const on = `({ id }) => { if (!id) return; console.error('said'); say({ id, type: 'ok', output: [process.pid, ${start}] }); }`;
    const client = opened(on, { log });
    const { output } = (await ask(client)) as { output: readonly number[] };
    expect(output.every((id) => existsSync(`/proc/${id}`))).toBe(true);
    client.close();
    const left = (): string[] => readdirSync('/proc').filter((name) => output.includes(Number(name)));
    await expect.poll(left).toEqual([]);
    expect(readFileSync(log, 'utf8')).toBe('said\n');
  },
);
