/** Each number is a key below one prefix. */
import { type Endpoint, LoginRefused, ownName, type Session } from '#harness/databases/family';
import { jsonIn, openHttp } from '#harness/databases/wire';
import { numbersIn } from '../../parts/family.ts';

export interface Gateway {
  post<Answer>(path: string, body: object): Promise<Answer>;
  close(): void;
}

/** 64-bit numbers arrive as strings, and zero values are omitted. */
export interface Status {
  readonly header: { readonly member_id: string; readonly cluster_id: string };
  readonly version: string;
  readonly leader?: string;
}

/** `0` comes right after `/`. */
export const ownRange = { key: btoa(`${ownName}/`), range_end: btoa(`${ownName}0`) };

const refusal = /user name is empty|authentication (failed|is not enabled)|permission denied|CommonName of client/;

export async function open(endpoint: Endpoint): Promise<Gateway> {
  const { user, password } = endpoint.login;
  const http = openHttp(endpoint);
  const headers: Record<string, string> = {};
  async function post<Answer>(path: string, body: object): Promise<Answer> {
    const answer = await http.send('POST', `/v3/${path}`, JSON.stringify(body), headers);
    const [reason] = (answer.status !== 200 && refusal.exec(answer.text)) || [];
    if (reason !== undefined) throw new LoginRefused(reason);
    return jsonIn<Answer>(answer);
  }
  try {
    if (user !== '')
      headers.authorization = (await post<{ token: string }>('auth/authenticate', { name: user, password })).token;
    return { post, close: http.close };
  } catch (error) {
    http.close();
    throw error;
  }
}

export async function connect(endpoint: Endpoint): Promise<Session> {
  const { post, close } = await open(endpoint);
  async function read(serializable: boolean): Promise<number[]> {
    const { kvs = [] } = await post<{ kvs?: readonly { key: string }[] }>('kv/range', {
      ...ownRange,
      keys_only: true,
      serializable,
    });
    return numbersIn(kvs.map(({ key }) => atob(key)));
  }
  return {
    prepare: async () => {},
    add: (value) => post('kv/put', { key: btoa(`${ownName}/${value}`) }),
    read: () => read(false),
    readCopy: () => read(true),
    async leads() {
      const { header, leader } = await post<Status>('maintenance/status', {});
      return leader === header.member_id;
    },
    close,
  };
}
