/** Calls the v3 JSON gateway of one etcd member, without retries or failover. */
import { errorMessage } from '#harness/core/util/errors';
import { type Entrance, noLogin } from '#harness/databases/family';
import { type HttpAnswer, openHttp, portOf } from '#harness/databases/wire';
import { withTimeout } from '../parts/library.ts';
import { type Session, withPooledSession } from '../parts/session-client.ts';

export interface Gateway extends Session {
  /** @throws GatewayError */
  post<Answer>(path: string, body: object): Promise<Answer>;
}

/** 64-bit numbers arrive as strings, and zero values are omitted. */
export interface Status {
  readonly header: { readonly member_id: string; readonly cluster_id: string; readonly revision?: string };
  readonly version: string;
  readonly leader?: string;
  readonly raftTerm?: string;
  readonly raftIndex?: string;
  readonly dbSize?: string;
}

/** A request that did not succeed. `classify` decides whether it may have taken effect. */
export class GatewayError extends Error {
  /** A connection error code (`ECONNREFUSED`), a gRPC status code (`14`), or `TimeoutError`. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.name = 'GatewayError';
    this.code = code;
  }
}

export async function open(entrance: Entrance): Promise<Gateway> {
  const { user, password } = entrance.login;
  const http = openHttp(entrance);
  const headers: Record<string, string> = {};
  async function post<Answer>(path: string, body: object): Promise<Answer> {
    const answer = await http.send('POST', `/v3/${path}`, JSON.stringify(body), headers).catch((error: unknown) => {
      throw new GatewayError(String(Object(error).code), errorMessage(error));
    });
    if (answer.status !== 200) throw serverError(answer);
    return JSON.parse(answer.text) as Answer;
  }
  try {
    if (user !== '')
      headers.authorization = (await post<{ token: string }>('auth/authenticate', { name: user, password })).token;
    return { post, isOpen: () => true, end: http.close };
  } catch (error) {
    http.close();
    throw error;
  }
}

const withGateway = withPooledSession((address) => open({ ...portOf(address), login: noLogin }));

/** One request without a login. @throws GatewayError */
export const post = <Answer>(address: string, path: string, body: object, timeoutMs: number): Promise<Answer> =>
  withGateway(address, (gateway) => withTimeout(gateway.post<Answer>(path, body), timeoutMs)).catch(
    (error: unknown) => {
      // A successful response that is not JSON is a bug, not an outcome of the operation.
      const isOwn = error instanceof GatewayError || error instanceof SyntaxError;
      throw isOwn ? error : new GatewayError('TimeoutError', errorMessage(error));
    },
  );

function serverError({ status, text }: HttpAnswer): GatewayError {
  try {
    const { code, error, message } = JSON.parse(text) as { code?: number; error?: string; message?: string };
    return new GatewayError(String(code ?? status), error ?? message ?? text);
  } catch {
    return new GatewayError(`HTTP ${status}`, text.trim().slice(0, 200));
  }
}

/**
 * The errors after which an operation definitely did not take effect. Any other error is recorded as `info`, because
 * the operation may have taken effect or may still do so.
 */
export const certainFailures: readonly {
  readonly matches: (error: GatewayError) => boolean;
  readonly because: string;
}[] = [
  {
    matches: ({ code }) => code === 'ECONNREFUSED',
    because: 'the connection was refused, so the request was never sent',
  },
  {
    matches: ({ message }) => message.includes('etcdserver: too many requests'),
    because: 'rejected before it was proposed, because too many proposals are waiting to be applied',
  },
  {
    matches: ({ message }) => message.includes('etcdserver: not capable'),
    because: 'rejected on arrival, because the members have not agreed on a cluster version yet',
  },
];
