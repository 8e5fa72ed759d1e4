/** The numbers are the messages of one stream. The JetStream API is called with plain requests, so that nothing is retried. */
import type { NatsConnection } from '@nats-io/transport-node';
import { chunk, range } from 'es-toolkit';
import { errorMessage } from '#harness/core/util/errors';
import {
  type Endpoint,
  LoginRefused,
  ownName,
  type Session,
  type SessionOptions,
  type Writes,
} from '#harness/databases/family';
import { library } from '#harness/service/library';

export const driver = '@nats-io/transport-node';

export interface Stream {
  readonly state: { readonly first_seq: number; readonly last_seq: number };
  readonly cluster?: { readonly leader?: string; readonly replicas?: readonly { readonly current: boolean }[] };
}

const timeout = 2000;
const readsAtOnce = 100;
const errorCodes = { noSuchMessage: 10_037, notForAccount: 10_039 };

/** A cluster is run for its replicas, so a stream gets the usual three. */
export const replicasFor = (writes: Writes, size: number): number => Number(writes.replicas ?? Math.min(3, size));

/** A password without a user is a token. */
export async function open({ host, port, tls, login: { user, password } }: Endpoint): Promise<NatsConnection> {
  const credentials = user === '' ? password !== '' && { token: password } : { user, pass: password };
  const secure = tls && {
    rejectUnauthorized: false,
    ...(tls.cert && tls.key && { cert: String(tls.cert), key: String(tls.key) }),
  };
  const plain = { servers: `${host}:${port}`, timeout, reconnect: false, ignoreClusterUpdates: true };
  try {
    return await library<typeof import('@nats-io/transport-node')>(driver).connect({
      ...plain,
      ...credentials,
      tls: secure ?? null,
    });
  } catch (error) {
    throw /authoriz|authentic|tls|ssl|certificate/i.test(errorMessage(error))
      ? new LoginRefused(errorMessage(error))
      : error;
  }
}

export const close = (connection: NatsConnection): void => void connection.close().catch(() => {});

class ApiError extends Error {
  code = 0;
}

async function request<Answer>(connection: NatsConnection, subject: string, body: string): Promise<Answer> {
  const message = await connection.request(subject, body, { timeout });
  const answer = message.json<Answer & { error?: { err_code: number; description: string } }>();
  if (answer.error === undefined) return answer;
  const { err_code: code, description } = answer.error;
  throw code === errorCodes.notForAccount
    ? new LoginRefused(description)
    : Object.assign(new ApiError(description), { code });
}

export const ask = <Answer>(connection: NatsConnection, what: string, body?: object): Promise<Answer> =>
  request(connection, `$JS.API.${what}`, body === undefined ? '' : JSON.stringify(body));

export async function connect(endpoint: Endpoint, { writes, size }: SessionOptions): Promise<Session> {
  const connection = await open(endpoint);
  const stream = (): Promise<Stream> => ask(connection, `STREAM.INFO.${ownName}`);
  async function valuesAt(seq: number): Promise<number[]> {
    try {
      const { message } = await ask<{ message: { data: string } }>(connection, `STREAM.MSG.GET.${ownName}`, { seq });
      return [Number(atob(message.data))];
    } catch (error) {
      if (error instanceof ApiError && error.code === errorCodes.noSuchMessage) return [];
      throw error;
    }
  }
  return {
    prepare: () =>
      ask(connection, `STREAM.CREATE.${ownName}`, {
        name: ownName,
        storage: writes.storage ?? 'file',
        num_replicas: replicasFor(writes, size),
      }),
    add: (value) => request(connection, ownName, String(value)),
    async read() {
      const { first_seq: first, last_seq: last } = (await stream()).state;
      const values: number[] = [];
      for (const batch of chunk(range(Math.max(1, first), last + 1), readsAtOnce))
        values.push(...(await Promise.all(batch.map(valuesAt))).flat());
      return values;
    },
    async leads() {
      const { cluster } = await stream();
      return connection.info?.cluster === undefined || cluster?.leader === connection.info.server_name;
    },
    close: () => close(connection),
  };
}
