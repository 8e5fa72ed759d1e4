/** A node that exits while it handles an operator's command. Only a crash of its own casts doubt on the run. */
import { expect, test } from 'vitest';
import type { NodeFactory } from '../../core/model/node.ts';
import type { JsonObject } from '../../core/model/types.ts';
import { createToyWorld, toyNode } from './toy.fixture.ts';

const node: NodeFactory = (environment, variant) => ({
  ...toyNode(environment, variant),
  control(command) {
    if (!('save' in (command as JsonObject))) throw new Error('unknown command');
    environment.disk.append('saved', new Uint8Array(1));
    return 'saved';
  },
});

async function start() {
  const { world, pass } = createToyWorld({ node });
  await pass(10_000_000);
  const { cluster } = world;
  const send = async (command: JsonObject) =>
    (await cluster.inject({ kind: 'control', node: 'n1', command, undo: {} })).evidence;
  return { cluster, send };
}

const stopped = { took: false, how: 'another fault stopped n1 during the command {"save":true}', nothingToDo: true };

test('a command that meets a full disk is skipped', async () => {
  const { cluster, send } = await start();
  await cluster.inject({ kind: 'disk-full', nodes: ['n1'] });
  expect(await send({ save: true })).toEqual(stopped);
});

test('a command that meets a crash point is skipped', async () => {
  const { cluster, send } = await start();
  await cluster.trap(['n1'], { operation: 1, moment: 'before', by: 'kill' });
  expect(await send({ save: true })).toEqual(stopped);
});

test('a command on which the node throws has failed, even if the disk is full', async () => {
  const { cluster, send } = await start();
  await cluster.inject({ kind: 'disk-full', nodes: ['n1'] });
  expect(await send({ load: true })).toEqual({ took: false, how: 'n1 crashed on the command {"load":true}' });
});
