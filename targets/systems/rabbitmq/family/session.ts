/** The numbers are the messages of one queue. A read takes them all without acknowledging any, so they return to it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Channel } from 'amqplib';
import { range } from 'es-toolkit';
import { type Endpoint, ownName, type Session, type SessionOptions } from '#harness/databases/family';
import { open } from '../connection.ts';

/** A quorum queue drops a message that has returned to it too often. */
const withoutLimit = { 'x-delivery-limit': 1_000_000 };
export const quorumArguments = { 'x-queue-type': 'quorum', ...withoutLimit };

/** A quorum queue gives one consumer no more than this. */
const maxUnacknowledged = 2000;
/** A read ends when it has the messages that the queue had counted, and none has come for this long. */
const silenceMs = 300;

export async function connect(endpoint: Endpoint, { writes }: SessionOptions): Promise<Session> {
  const { channel, openChannel, publish, succeeds, end } = await open(endpoint);
  return {
    async prepare() {
      const type = writes.queue === undefined ? {} : { 'x-queue-type': writes.queue };
      // Nothing tells the default type, and a classic queue refuses that limit.
      const isQuorum = await succeeds((other) =>
        other.assertQueue(ownName, { arguments: { ...type, ...withoutLimit } }),
      );
      if (!isQuorum) await channel.assertQueue(ownName, { arguments: type });
    },
    add: (value) => publish(ownName, String(value)),
    read: async () => readAll(await openChannel()),
    async leads() {
      await channel.prefetch(0);
      return false;
    },
    close: end,
  };
}

async function readAll(channel: Channel): Promise<number[]> {
  const values: number[] = [];
  const { messageCount } = await channel.checkQueue(ownName);
  for (const _ of range(Math.floor(messageCount / maxUnacknowledged) + 2))
    await channel.consume(ownName, (message) => message && values.push(Number(String(message.content))));
  for (let before = -1; values.length > before || values.length < messageCount; await pause(silenceMs)) {
    before = values.length;
    // It fails once the connection is gone.
    await channel.prefetch(0);
  }
  await channel.close();
  return values;
}
