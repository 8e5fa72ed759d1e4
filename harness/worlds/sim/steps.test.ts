import { expect, test } from 'vitest';
import { createRecorder } from '../../core/history/history.ts';
import type { NodeFactory } from '../../core/model/node.ts';
import type { NodeStep, Rules } from '../../core/model/rules.ts';
import { createSimWorld } from './world.ts';

/** Replies after a sync, and later sends itself a message. */
const node: NodeFactory = ({ disk, timers, network, self }) => ({
  start() {},
  onMessage() {},
  onRequest(body, reply) {
    disk.append('file', new Uint8Array(1));
    disk.sync('file', () => {
      reply(body);
      timers.set('later', 1000, () => network.send(self, 'done'));
    });
  },
  inspect: () => disk.list(),
});

async function run(rules?: Rules) {
  const [roles, seed, variant] = [{ n1: 'store' }, 1, {}];
  const recorder = createRecorder({
    pitchpole: 2,
    target: 't',
    world: 'sim',
    seed,
    variant,
    nodes: ['n1'],
    concurrency: 1,
    workload: 'w',
    schedule: [],
  });
  const target = {
    name: 't',
    kind: 'mechanism',
    worlds: ['sim'],
    roles: () => roles,
    defaultNodes: 1,
    reference: {},
    node,
    clients: {},
    patterns: [],
  } as const;
  const world = createSimWorld({ target, variant, roles, seed, recorder, messages: false, ...(rules && { rules }) });
  world.at(1e9, () => world.connection(0, 'n1').request('n1', 7, 1e9, () => {}));
  world.at(3e9, () => {});
  try {
    await world.run(() => world.now() >= 3e9);
  } finally {
    await world.close();
  }
  return { hash: world.hash(), events: recorder.end(world.now()).events };
}

test('rules see the cause and effects of each step, without changing the run', async () => {
  const steps: NodeStep[] = [];
  const { hash } = await run(() => (step) => void steps.push(step));
  expect(steps).toMatchObject([
    { cause: { kind: 'start' }, state: [] },
    { cause: { kind: 'request', body: 7 }, disk: [{ operation: 'append' }, { operation: 'sync' }], state: ['file'] },
    { cause: { kind: 'sync', failed: false }, answers: [{ body: 7 }] },
    { cause: { kind: 'timer', name: 'later' }, sent: [{ to: 'n1', body: 'done' }] },
    { cause: { kind: 'message', from: 'n1' } },
  ]);
  expect(steps[2]?.answers[0]?.request).toBe(steps[1]?.cause);
  expect(hash).toBe((await run()).hash);
});

test('a broken rule is reported once', async () => {
  const { events } = await run(() => () => ({ name: 'rule', because: 'it is broken' }));
  expect(events.filter(({ kind }) => kind === 'note')).toMatchObject([{ data: { invariant: 'rule' } }]);
});

test('a rule that throws aborts the run instead of crashing the node', async () => {
  const broken = () => {
    throw new Error('a bug of the rule');
  };
  await expect(run(() => broken)).rejects.toThrow('a bug of the rule');
});
