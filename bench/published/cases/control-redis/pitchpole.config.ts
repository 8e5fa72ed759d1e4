import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { type ContractCall, index } from 'pitchpole';
import { redis } from '../../kit/containers.ts';
import { store } from '../../kit/stores.ts';

async function ask<Result>(
  { address, node }: ContractCall<unknown>,
  send: (client: Redis) => Promise<Result>,
): Promise<Result> {
  const options = { retryStrategy: () => null, enableReadyCheck: false, disableClientInfo: true };
  const client = new Redis(`redis://${address(node)}`, options).on('error', () => {});
  return send(client).finally(() => client.disconnect());
}

async function rewrite(client: Redis): Promise<void> {
  await client.bgrewriteaof();
  while ((await client.info('persistence')).includes('aof_rewrite_in_progress:1')) await sleep(30);
}

export default store(
  { ...redis(), workingFolder: '/data' },
  index({
    survives: 'power-loss',
    repairsTornWrites: true,
    atomicBatches: true,
    client: {
      write: (call) => ask(call, (client) => client.set(call.key, call.text)),
      writeMany: (call) => ask(call, (client) => client.mset(call.texts)),
      delete: (call) => ask(call, (client) => client.del(call.key)),
      read: (call) => ask(call, (client) => client.get(call.key)),
    },
    hooks: { rebuild: (call) => ask(call, rewrite) },
  }),
);
