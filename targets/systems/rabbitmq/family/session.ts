/** The numbers are the messages of one queue. A read takes them all without acknowledging any, so they return to it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Channel, ConfirmChannel } from 'amqplib';
import { range } from 'es-toolkit';
import { errorMessage } from '#harness/core/util/errors';
import {
  DatabaseRefused,
  type Endpoint,
  LoginRefused,
  ownName,
  type Session,
  type SessionOptions,
} from '#harness/databases/family';
import { library } from '#harness/service/library';

interface Connection {
  readonly properties: Readonly<Record<string, string | undefined>>;
  openChannel(): Promise<ConfirmChannel>;
  /** Whether the server allows it. It closes a channel on which it has not. */
  succeeds(request: (channel: Channel) => Promise<unknown>): Promise<boolean>;
  close(): void;
}

/** A quorum queue drops a message that has returned to it too often. */
const withoutLimit = { 'x-delivery-limit': 1_000_000 };
export const quorumArguments = { 'x-queue-type': 'quorum', ...withoutLimit };

/** A quorum queue gives one consumer no more than this. */
const maxUnacknowledged = 2000;
/** A read ends when it has the messages that the queue had counted, and none has come for this long. */
const silenceMs = 300;

export async function open({ host, port, tls, login }: Endpoint): Promise<Connection> {
  // The library's own `close` waits for a response.
  const controller = new AbortController();
  const close = (): void => controller.abort();
  const { user: username, password, database = '/' } = login;
  const url = {
    protocol: tls ? 'amqps' : 'amqp',
    hostname: host,
    port,
    username,
    password,
    vhost: encodeURIComponent(database),
    heartbeat: 0,
  };
  // They are passed on to the socket.
  const socketOptions: object = { ...tls, noDelay: true, signal: controller.signal };
  const model = await library<typeof import('amqplib')>('amqplib')
    .connect(url, socketOptions)
    .catch((error: unknown) => {
      close();
      throw asRefusal(error);
    });
  model.on('error', close);
  const openChannel = async (): Promise<ConfirmChannel> => (await model.createConfirmChannel()).on('error', () => {});
  return {
    properties: { ...model.connection.serverProperties },
    openChannel,
    async succeeds(request) {
      const channel = await openChannel();
      const isAllowed = await request(channel).then(
        () => true,
        (error: unknown) => (typeof Object(error).code === 'number' ? false : Promise.reject(error)),
      );
      if (isAllowed) await channel.close();
      return isAllowed;
    },
    close,
  };
}

function asRefusal(error: unknown): unknown {
  const message = errorMessage(error);
  if (/ConnectionOpenOk|NOT.ALLOWED/.test(message)) return new DatabaseRefused(message);
  return /ACCESS.REFUSED/.test(message) ? new LoginRefused(message) : error;
}

export async function connect(endpoint: Endpoint, { writes }: SessionOptions): Promise<Session> {
  const { openChannel, succeeds, close } = await open(endpoint);
  const channel = await openChannel();
  let wasReturned = false;
  channel.on('return', () => {
    wasReturned = true;
  });
  return {
    async prepare() {
      const type = writes.queue === undefined ? {} : { 'x-queue-type': writes.queue };
      // Nothing tells the default type, and a classic queue refuses that limit.
      const isQuorum = await succeeds((other) =>
        other.assertQueue(ownName, { arguments: { ...type, ...withoutLimit } }),
      );
      if (!isQuorum) await channel.assertQueue(ownName, { arguments: type });
    },
    async add(value) {
      channel.sendToQueue(ownName, Buffer.from(String(value)), { persistent: true, mandatory: true });
      await channel.waitForConfirms();
      // The server also confirms a message that it has returned.
      if (wasReturned) throw new Error('the queue does not exist');
    },
    read: async () => readAll(await openChannel()),
    async leads() {
      await channel.prefetch(0);
      return false;
    },
    close,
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
