/** Each number is a key below one prefix. The password of a login is an ACL token. */
import { type Endpoint, LoginRefused, ownName, type Session } from '#harness/databases/family';
import { type HttpAnswer, jsonIn, openHttp } from '#harness/databases/wire';
import { numbersIn } from '../../parts/family.ts';

/** The part of `/v1/agent/self` that is used here. */
export interface Agent {
  readonly Config: { readonly Version: string; readonly Server: boolean; readonly NodeID: string };
  readonly DebugConfig: { readonly DevMode: boolean; readonly ConsulRaftElectionTimeout: string };
  readonly Stats: { readonly consul: { readonly leader?: string } };
}

export function open(endpoint: Endpoint): { send(method: string, path: string): Promise<HttpAnswer>; close(): void } {
  const { password } = endpoint.login;
  const http = openHttp(endpoint);
  return {
    async send(method, path) {
      const answer = await http.send(
        method,
        `/v1/${path}`,
        undefined,
        password === '' ? {} : { 'x-consul-token': encodeURI(password) },
      );
      if (answer.status === 403) throw new LoginRefused(answer.text.trim());
      return answer;
    },
    close: http.close,
  };
}

export async function connect(endpoint: Endpoint): Promise<Session> {
  const { send, close } = open(endpoint);
  async function read(mode: 'consistent' | 'stale'): Promise<number[]> {
    const answer = await send('GET', `kv/${ownName}/?keys&${mode}`);
    return answer.status === 404 ? [] : numbersIn(jsonIn<string[]>(answer));
  }
  return {
    prepare: async () => {},
    async add(value) {
      if (jsonIn<boolean>(await send('PUT', `kv/${ownName}/${value}`)) !== true) throw new Error('it was not stored');
    },
    read: () => read('consistent'),
    readCopy: () => read('stale'),
    leads: async () => jsonIn<Agent>(await send('GET', 'agent/self')).Stats.consul.leader === 'true',
    close,
  };
}
