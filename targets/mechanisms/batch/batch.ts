/**
 * Batching (M16, P16): a front collects items for a moment and hands them to the store together, which takes all of a batch or nothing of it.
 * Where it refuses one, the front halves it until the item is alone that is to blame. A batch keeps its name when it is sent again, so that
 * it is stored once.
 */
import type { Environment, Node, NodeFactory } from '../../../harness/core/model/node.ts';
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { Json, VariantSettings } from '../../../harness/core/model/types.ts';
import { createCalls } from '../parts/calls.ts';
import { field } from '../parts/fields.ts';
import { createStore } from './store.ts';

/** The last three are the preventions. */
export const reference = {
  /** A batch goes when it has so many items, or after so long. */
  batchItems: 20,
  batchMs: 15,
  /** So many items wait; more are turned away. */
  bufferItems: 200,
  /** What a batch costs the store, whatever is in it. */
  storeMs: 6,
  attempts: 6,
  attemptMs: 250,
  /** A refused batch is halved, down to the item that is to blame. */
  halvesRefused: true,
  /** An item is acknowledged when its batch is stored, not when it is collected. */
  storesBeforeAck: true,
  /** A batch that is sent again has the name that it had. */
  namesBatches: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference>;

export const batchNode: NodeFactory = (environment, variant) => {
  const settings = readSettings(reference, variant);
  return environment.roles[environment.self] === 'store'
    ? createStore(environment, settings)
    : createFront(environment, settings);
};

interface Item {
  readonly content: Json;
  readonly reply: (body: Json) => void;
}

function createFront(environment: Environment, settings: Settings): Node {
  const { self, nodes, roles, timers, random, metrics } = environment;
  const calls = createCalls<Json>(environment);
  const store = nodes.find((node) => roles[node] === 'store') ?? self;
  let buffer: Item[] = [];
  let underWay = 0;

  const nameOf = (): string => `${self} ${random.int(0, 2 ** 40)}`;
  const send = (items: readonly Item[], name: string, left: number): void => {
    const batch = items.map(({ content }) => content);
    const answerAll = (body: Json): void => {
      underWay -= items.length;
      for (const { reply } of items) reply(body);
    };
    const message = (id: number): Json => ({ type: 'call', id, name, batch, leftMs: settings.attemptMs });
    calls.ask(store, message, settings.attemptMs * 1e6, (answer) => {
      // An error is no more final than a timeout: an earlier attempt or a duplicate may still be stored.
      const isUndecided = answer === undefined || field(answer, 'outcome') !== 'ok';
      if (isUndecided && left > 0) send(items, settings.namesBatches ? name : nameOf(), left - 1);
      else if (isUndecided) answerAll({ lost: 'the store did not answer' });
      else if (field(answer, 'refused') !== true) answerAll({ stored: true });
      else if (items.length === 1 || !settings.halvesRefused) answerAll({ error: 'refused by the store' });
      else {
        const half = items.length >> 1;
        for (const part of [items.slice(0, half), items.slice(half)]) send(part, nameOf(), settings.attempts);
      }
    });
  };
  const flush = (): void => {
    timers.cancel('flush');
    const items = buffer;
    buffer = [];
    metrics.set('batch_size', items.length);
    metrics.add('batch_flushes_total');
    metrics.add('batch_items_total', items.length);
    send(items, nameOf(), settings.attempts);
  };

  return {
    start() {},
    onMessage: (from, body) => void calls.hear(from, Number(field(body, 'id')), body),
    onRequest(body, reply) {
      if (underWay >= settings.bufferItems) return reply({ error: 'too many items wait' });
      underWay++;
      if (!settings.storesBeforeAck) reply({ stored: true });
      buffer.push({ content: field(body, 'input'), reply: settings.storesBeforeAck ? reply : () => {} });
      if (buffer.length >= settings.batchItems) flush();
      else if (buffer.length === 1) timers.set('flush', settings.batchMs * 1e6, flush);
    },
    inspect: () => ({ role: 'front', waiting: underWay }),
  };
}
