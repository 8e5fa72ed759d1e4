/** Connections to the HTTP API of one Consul agent. The password of a login is an ACL token. */
import type { Json, JsonObject } from '#harness/core/model/types';
import { type Entrance, LoginRefused, noLogin } from '#harness/databases/family';
import { jsonIn, openHttp, portOf } from '#harness/databases/wire';
import { withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

/** The part of `agent/self` that is used. */
export interface Agent {
  readonly Config: { readonly Version: string; readonly Server: boolean; readonly NodeID: string };
  readonly DebugConfig: JsonObject & { readonly DevMode: boolean; readonly ConsulRaftElectionTimeout: string };
  readonly Stats: { readonly raft?: { readonly state: string; readonly term: string } };
}

export interface Connection extends Session {
  /** Resolves to undefined if there is no such key. */
  send<Answer>(method: string, path: string, body?: Json): Promise<Answer | undefined>;
  /** The last parts of the keys below this one. */
  keysIn(folder: string, mode: 'consistent' | 'stale'): Promise<string[]>;
  /** Resolves to false if the path has a condition that does not hold. */
  put(path: string, value?: Json): Promise<boolean>;
  describe(): Promise<Agent>;
}

/** @param timeoutMs for each request. Default: none. */
export function open(entrance: Entrance, timeoutMs?: number): Connection {
  const { password } = entrance.login;
  const headers = password === '' ? {} : { 'x-consul-token': encodeURI(password) };
  const http = openHttp(entrance);
  let isOpen = true;
  async function send<Answer>(method: string, path: string, body?: Json): Promise<Answer | undefined> {
    const sent = http.send(method, `/v1/${path}`, JSON.stringify(body), headers);
    const answer = await (timeoutMs === undefined ? sent : withTimeout(sent, timeoutMs));
    if (answer.status === 403) throw new LoginRefused(answer.text.trim());
    return answer.status === 404 ? undefined : jsonIn<Answer>(answer);
  }
  return {
    send,
    async keysIn(folder, mode) {
      const keys = (await send<string[]>('GET', `kv/${folder}/?keys&${mode}`)) ?? [];
      return keys.map((key) => key.slice(folder.length + 1));
    },
    put: async (path, value) => (await send('PUT', `kv/${path}`, value)) === true,
    describe: async () => (await send('GET', 'agent/self')) as Agent,
    isOpen: () => isOpen,
    end() {
      isOpen = false;
      http.close();
    },
  };
}

export const connect = async (address: string): Promise<Connection> =>
  open({ ...portOf(address), login: noLogin }, 2000);

export const isLeader = ({ Stats }: Agent): boolean => Stats.raft?.state === 'Leader';
