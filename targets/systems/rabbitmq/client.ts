/** Clients of one RabbitMQ node: persistent messages with publisher confirms, and a non-destructive reader. */
import type { Json } from '#harness/core/model/types';
import { portOf } from '#harness/databases/wire';
import { clientsOf } from '../parts/actions.ts';
import { withTimeout } from '../parts/library.ts';
import { open } from './connection.ts';

export const queue = 'numbers';
export const user = 'client';
const timeoutMs = 2000;

export async function connect(address: string) {
  const connection = await open({ ...portOf(address), login: { user, password: user } }, timeoutMs);
  const publish = (value: Json): Promise<void> =>
    withTimeout(connection.publish(queue, JSON.stringify(value)), timeoutMs);
  return { ...connection, publish };
}

/** Publishes a marker and returns all messages before it. Nothing is acknowledged, so a failed read loses nothing. */
async function readAll({ channel, publish }: Awaited<ReturnType<typeof connect>>): Promise<Json[]> {
  if ((await channel.checkQueue(queue)).consumerCount > 0) throw new Error('an earlier reader still holds messages');
  const marker = crypto.randomUUID();
  await publish(marker);
  await channel.prefetch(65_535);
  const values: Json[] = [];
  return new Promise((resolve, reject) => {
    channel
      .consume(queue, (message) => {
        if (message === null) return reject(new Error('the broker cancelled the consumer'));
        const value = JSON.parse(String(message.content)) as Json;
        if (value === marker) resolve([...values]);
        if (typeof value === 'number') values.push(value);
      })
      .catch(reject);
  });
}

export const queueClient = clientsOf(connect)({
  add: ({ publish }, { input }) => publish(input),
  read: (session) => withTimeout(readAll(session), 5 * timeoutMs).finally(session.end),
});
