/** A client for HTTP services, in which the user maps each action of a workload to requests. */
import { promisedClient } from '../../core/model/define.ts';
import type { ClientFactory } from '../../core/model/target.ts';
import type { Completion, Invocation, Json } from '../../core/model/types.ts';
import { type HttpOptions, type HttpRequests, overHttp, sessionOptions } from './session.ts';

/** The argument of an action: the operation to perform, and the functions that send requests. */
export interface HttpOperation extends HttpRequests, Omit<Invocation, 'key'> {
  /** The key that the operation reads or writes. Empty if the workload has no keys. */
  readonly key: string;
}

/** One function per action. `read` returns the value that it read; `cas` returns `false` if it did not swap. */
export type HttpActions = Readonly<Record<string, (operation: HttpOperation) => Promise<Json | undefined>>>;

/** A client factory that lists its actions, so that a workload can leave out the others. */
export type HttpClient = ClientFactory & {
  readonly actions: readonly string[];
  /** The arguments of `httpClient`. A contract calls the functions itself. */
  readonly given?: { readonly actions: HttpActions; readonly options: HttpOptions };
};

/**
 * Creates a client for an HTTP service from one function per action.
 *
 * A write is `fail` only if the connection was refused or the status was 4xx, and no other request of the action can
 * have changed anything. It is `info` after 202, 207, 3xx, 408, 460, 499, 5xx, a timeout or a broken connection.
 * A `read` that does not return a value is always `fail`. GET, HEAD and OPTIONS are assumed to change nothing.
 *
 * @example
 * httpClient({
 *   read: ({ key, get }) => get(`/kv/${key}`),
 *   write: ({ key, input, put }) => put(`/kv/${key}`, input),
 * });
 */
export function httpClient(actions: HttpActions, options: HttpOptions = {}): HttpClient {
  const settings = sessionOptions('`httpClient`', options);
  const client: ClientFactory = (connection) =>
    promisedClient(async (invocation): Promise<Completion> => {
      const { action, key = '', node = connection.node } = invocation;
      const perform = Object.hasOwn(actions, action) ? actions[action] : undefined;
      if (perform === undefined) return { type: 'fail', error: `the client has no \`${action}\`` };
      const isRead = action === 'read';
      return overHttp(connection, node, { ...settings, isRead }, async (requests, session) => {
        const value = await perform({ ...invocation, key, ...requests });
        if (value === false && !isRead) return { type: 'fail', error: 'precondition' };
        if (!actionsWithoutOutput.includes(action)) return { type: 'ok', output: value ?? null };
        // `get` hides a 404, which is no confirmation if the service takes writes as GET requests.
        if (session.endedNotFound() && !session.mayHaveWritten()) return { type: 'info', error: 'HTTP 404' };
        return { type: 'ok', output: null };
      });
    });
  return Object.assign(client, { actions: Object.keys(actions), given: { actions, options } });
}

/** The response to these actions says nothing about the data. */
const actionsWithoutOutput = ['write', 'cas', 'append', 'add'];
