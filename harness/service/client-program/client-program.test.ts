import { expect, it } from 'vitest';
import { clientProgram, consensus, defineService } from '#api/index';
import { ProgramChannel } from '#harness/core/client-program/channel';
import type { Connection } from '#harness/core/model/target';
import type { Completion, Invocation, Json } from '#harness/core/model/types';

const container = { image: 'app' };
const nodes = { name: 'kv', nodes: 3, container: () => ({ image: 'app', ports: [80] }) };
const promises = { electionTimeout: '1s', survives: 'kill' } as const;
const program = (options = {}) => clientProgram(['/client'], { container, ...options });
const withContract = (options = {}, more = {}) =>
  defineService({
    ...nodes,
    ...more,
    implements: consensus({ ...promises, client: program({ status: ['leads'], ...options }) }),
  });

/** Connects the target's last client to a program that responds with these outputs in turn. */
function clientOf({ clients }: ReturnType<typeof defineService>, ...outputs: Json[]) {
  const actions: string[] = [];
  const channel: ProgramChannel = new ProgramChannel({
    addresses: {},
    variant: {},
    write(text) {
      const { id, action } = JSON.parse(text);
      if (id === undefined) return;
      actions.push(action);
      queueMicrotask(() => channel.receive(JSON.stringify({ id, type: 'ok', output: outputs.shift() })));
    },
    after() {},
    mask: String,
    fail() {},
  });
  const connection = { node: 'n1', nodes: ['n1'], stack: { clientProgram: channel } };
  const client = Object.values(clients).at(-1)?.(connection as unknown as Connection, {});
  const send = (action: string, input: Invocation['input'] = null) =>
    new Promise<Completion>((resolve, reject) =>
      Promise.resolve(client?.invoke({ action, key: 'k1', input }, resolve)).catch(reject),
    );
  return { send, actions };
}

it.each([
  ['a workload', () => defineService({ ...nodes, clients: { register: program() } })],
  ['a contract', () => withContract()],
])('a result with the wrong shape is the mistake of the program of %s, even after a right one', async (_, create) => {
  const { send } = clientOf(create(), 5, { x: [1] });
  expect(await send('read')).toMatchObject({ type: 'ok' });
  await expect(send('read')).rejects.toThrow('The client program has a result with the wrong shape');
});

it('performs the optional operations and hooks that it lists', async () => {
  const { send, actions } = clientOf(withContract({ operations: ['cas'], hooks: ['maintain.compact'] }), false, null);
  expect(await send('cas', [1, 2])).toMatchObject({ type: 'fail', notes: { declined: true } });
  expect(await send('maintain.compact')).toMatchObject({ type: 'ok' });
  expect(await send('delete')).toMatchObject({ type: 'fail' });
  expect(actions).toEqual(['cas', 'maintain.compact']);
});

it('performs the hooks of a workload under their own names', async () => {
  const { send, actions } = clientOf(
    defineService({ ...nodes, clients: { register: program({ hooks: ['compact'] }) } }),
  );
  await send('hooks.compact');
  expect(actions).toEqual(['compact']);
});

it.each<[string, () => unknown]>([
  ['have `transfr`, which `consensus` does not know', () => withContract({ hooks: ['transfr'] })],
  ['have `wach`', () => withContract({ operations: ['wach'] })],
  ['The service has `inspect`', () => withContract({}, { inspect: '/status' })],
  ['`status` of `clientProgram`', () => withContract({ status: ['progress'] })],
  ['`shared`', () => program({ shared: true })],
  ['`ports`', () => program({ container: { image: 'app', ports: [1] } })],
  ['needs a `container`', () => clientProgram(['client'], { hooks: ['compact'] } as never)],
  [
    'apply only to a contract',
    () => defineService({ ...nodes, clients: { register: program({ operations: ['cas'] }) } }),
  ],
  ['more than one', () => defineService({ ...nodes, clients: { register: program(), set: program() } })],
])('is refused: %s', (message, define) => expect(define).toThrow(message));
