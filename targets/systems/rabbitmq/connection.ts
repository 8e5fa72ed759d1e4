/** Connections to one RabbitMQ node, with `amqplib`. */
import type { Channel, ConfirmChannel } from 'amqplib';
import type { Entrance } from '#harness/databases/family';
import { library } from '#harness/service/library';
import { loginTimeoutMs, withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

export const driver = 'amqplib';

export interface Connection extends Session {
  readonly properties: Readonly<Record<string, string | undefined>>;
  /** One that is open from the start. */
  readonly channel: ConfirmChannel;
  openChannel(): Promise<ConfirmChannel>;
  /** Resolves when the queue has confirmed a persistent message. */
  publish(queue: string, text: string): Promise<void>;
  /** Whether the server allows it. It closes a channel on which it has not. */
  succeeds(request: (channel: Channel) => Promise<unknown>): Promise<boolean>;
}

export function open(entrance: Entrance, timeoutMs = loginTimeoutMs): Promise<Connection> {
  // The library's own `close` waits for a response.
  const controller = new AbortController();
  return withTimeout(logIn(entrance, controller), timeoutMs).catch((error: unknown) => {
    controller.abort();
    throw error;
  });
}

async function logIn({ host, port, tls, login }: Entrance, controller: AbortController): Promise<Connection> {
  const end = (): void => controller.abort();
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
  const model = await library<typeof import('amqplib')>(driver).connect(url, socketOptions);
  model.on('error', end).on('close', end);
  const openChannel = async (): Promise<ConfirmChannel> => (await model.createConfirmChannel()).on('error', () => {});
  const channel = (await openChannel()).on('error', end);
  let wasReturned = false;
  channel.on('return', () => {
    wasReturned = true;
  });
  return {
    properties: { ...model.connection.serverProperties },
    channel,
    openChannel,
    async publish(queue, text) {
      channel.sendToQueue(queue, Buffer.from(text), { persistent: true, mandatory: true });
      await channel.waitForConfirms();
      // The server also confirms a message that it has returned.
      if (wasReturned) throw new Error('the queue does not exist');
    },
    async succeeds(request) {
      const other = await openChannel();
      const isAllowed = await request(other).then(
        () => true,
        (error: unknown) => (typeof Object(error).code === 'number' ? false : Promise.reject(error)),
      );
      if (isAllowed) await other.close();
      return isAllowed;
    },
    isOpen: () => !controller.signal.aborted,
    end,
  };
}
