/** Connections to one NATS server. The JetStream API is called with plain requests, so that nothing is retried. */
import type { NatsConnection } from '@nats-io/transport-node';
import { chunk, range } from 'es-toolkit';
import type { Entrance } from '#harness/databases/family';
import { library } from '#harness/service/library';

export const driver = '@nats-io/transport-node';

export interface Stream {
  readonly state: { readonly first_seq: number; readonly last_seq: number };
  readonly cluster?: { readonly leader?: string; readonly replicas?: readonly { readonly current: boolean }[] };
}

export const errorCodes = { noSuchMessage: 10_037, notForAccount: 10_039, noSuchStream: 10_059 };

const timeout = 2000;
const readsAtOnce = 100;

/** A password without a user is a token. */
export function open({ host, port, tls, login: { user, password } }: Entrance): Promise<NatsConnection> {
  const credentials = user === '' ? password !== '' && { token: password } : { user, pass: password };
  const secure = tls && {
    rejectUnauthorized: false,
    ...(tls.cert && tls.key && { cert: String(tls.cert), key: String(tls.key) }),
  };
  const plain = { servers: `${host}:${port}`, timeout, reconnect: false, ignoreClusterUpdates: true };
  const { connect } = library<typeof import('@nats-io/transport-node')>(driver);
  return connect({ ...plain, ...credentials, tls: secure ?? null });
}

export const close = (connection: NatsConnection): void => void connection.close().catch(() => {});

class ApiError extends Error {
  code = 0;
}

export const isApiError = (error: unknown, code: number): boolean => error instanceof ApiError && error.code === code;

export async function request<Answer>(connection: NatsConnection, subject: string, body: string): Promise<Answer> {
  const message = await connection.request(subject, body, { timeout });
  const answer = message.json<Answer & { error?: { err_code: number; description: string } }>();
  if (answer.error === undefined) return answer;
  throw Object.assign(new ApiError(answer.error.description), { code: answer.error.err_code });
}

export const ask = <Answer>(connection: NatsConnection, what: string, body?: object): Promise<Answer> =>
  request(connection, `$JS.API.${what}`, body === undefined ? '' : JSON.stringify(body));

/** The messages of a stream that have these sequence numbers, as text. */
export async function messagesOf(
  connection: NatsConnection,
  name: string,
  first: number,
  last: number,
): Promise<string[]> {
  async function textsAt(seq: number): Promise<string[]> {
    try {
      const { message } = await ask<{ message: { data: string } }>(connection, `STREAM.MSG.GET.${name}`, { seq });
      return [atob(message.data)];
    } catch (error) {
      if (isApiError(error, errorCodes.noSuchMessage)) return [];
      throw error;
    }
  }
  const texts: string[] = [];
  for (const batch of chunk(range(Math.max(1, first), last + 1), readsAtOnce))
    texts.push(...(await Promise.all(batch.map(textsAt))).flat());
  return texts;
}
