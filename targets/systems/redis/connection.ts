/** Connections to Redis, with `ioredis`. None reconnects, so no command is sent after its operation has ended. */
import type { Redis } from 'ioredis';
import type { Entrance } from '#harness/databases/family';
import { library } from '#harness/service/library';
import { loginTimeoutMs, withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

export const driver = 'ioredis';

/** Much longer than a normal response, and shorter than a fault. */
const commandTimeoutMs = 1000;

export async function open({ host, port, tls, login }: Entrance, timeoutMs = loginTimeoutMs): Promise<Redis> {
  const { Redis } = library<typeof import('ioredis')>(driver);
  const plain = { protocol: 2, enableReadyCheck: false, disableClientInfo: true, disconnectTimeout: 0 } as const;
  const client = new Redis({ host, port, ...(tls && { tls }), ...plain, lazyConnect: true, retryStrategy: () => null });
  // A command only learns that the connection is closed, not why.
  let cause: unknown;
  client.on('error', (error) => {
    cause ??= error;
  });
  async function logIn(): Promise<void> {
    await client.connect();
    // A port may accept a connection without a server behind it, so each login waits for an answer.
    await (login.password === ''
      ? client.call('PING').catch(unlessAnswered)
      : client.call('auth', [login.user, login.password].filter(Boolean)));
  }
  try {
    await withTimeout(logIn(), timeoutMs);
    return client;
  } catch (error) {
    client.disconnect();
    throw cause ?? error;
  }
}

/** A server that is loading its data still answers other commands. One in protected mode closes the connection. */
function unlessAnswered(error: Error): void {
  if (error.name !== 'ReplyError' || error.message.startsWith('DENIED')) throw error;
}

export interface Connection extends Session {
  /** Sends one command and waits for its reply. */
  send(command: string, ...args: readonly string[]): Promise<unknown>;
}

/** Connects to `host:port` or `user:password@host:port`. Each request rejects if the server does not respond in time. */
export async function connect(address: string): Promise<Connection> {
  const { hostname: host, port, username, password } = new URL(`redis://${address}`);
  const login = { user: decodeURIComponent(username), password: decodeURIComponent(password) };
  const client = await open({ host, port: Number(port), login }, commandTimeoutMs);
  const send: Connection['send'] = (command, ...args) => withTimeout(client.call(command, ...args), commandTimeoutMs);
  const end = (): void => client.disconnect();
  return { send, isOpen: () => client.status === 'ready', end };
}
