/** The client that performs actions and the reads of invariants. */
import { promisedClient } from '../../core/model/define.ts';
import type { ClientFactory, Connection } from '../../core/model/target.ts';
import type { Completion, Invocation } from '../../core/model/types.ts';
import { errorMessage } from '../../core/util/errors.ts';
import { type HttpOptions, overHttp, type SessionOptions, sessionOptions } from '../http-session.ts';
import type { Invariant } from '../invariants/invariant.ts';
import { toJson } from '../json.ts';
import { preview } from '../mistakes.ts';
import type { Action } from './action.ts';
import type { Application } from './workload.ts';

export type Settings = Omit<SessionOptions, 'isRead'>;

/** A read may scan a whole table, and `setup` may create many rows. */
const patientTimeoutMs = 10_000;
/** A driver of the user's may have no timeout, and an operation that never ends would block its client for good. */
const timeoutsPerOperation = 5;

/** An application takes responsibility for a request when it answers 202, and its invariants check that it does the work. */
export const settingsOf = (options: HttpOptions = {}): Settings =>
  sessionOptions('`http`', { timeoutMs: 2000, trustAccepted: true, ...options });

export const patient = (settings: Settings): Settings => ({
  ...settings,
  timeoutMs: Math.max(settings.timeoutMs, patientTimeoutMs),
});

export const clientOf =
  ({ actions, invariants }: Application, settings: Settings): ClientFactory =>
  (connection) =>
    promisedClient((invocation) => {
      const action = actions.get(invocation.action);
      const invariant = invariants.find(({ name }) => name === invocation.action);
      const limitMs = timeoutsPerOperation * settings.timeoutMs;
      return new Promise((resolve, reject) => {
        let pending: Promise<Completion>;
        if (action !== undefined) pending = perform(connection, action, invocation, settings);
        else if (invariant !== undefined) pending = read(connection, invariant, settings);
        else return resolve({ type: 'fail', error: `the client has no \`${invocation.action}\``, kind: 'unsupported' });
        pending.then(resolve, reject);
        const error = `no answer within ${limitMs} ms`;
        connection.after(limitMs * 1e6, () => resolve({ type: action ? 'info' : 'fail', error, kind: 'timeout' }));
      });
    });

class Rejection extends Error {}

const reject = (reason: string): never => {
  throw new Rejection(reason);
};

function perform(
  connection: Connection,
  action: Action,
  invocation: Invocation,
  settings: Settings,
): Promise<Completion> {
  const { key = '', input, node = connection.node } = invocation;
  return overHttp(connection, node, { ...settings, isRead: false }, async (requests) => {
    try {
      const result = await action.run({ ...requests, key, input: structuredClone(input), reject });
      return { type: 'ok', output: toJson(result) };
    } catch (error) {
      if (error instanceof Rejection) return { type: 'fail', error: error.message, kind: 'precondition' };
      throw error;
    }
  });
}

/** Never throws: during a fault, a read can go wrong in any way. The checker reports an invariant that could not be read. */
export function read(connection: Connection, invariant: Invariant, settings: Settings): Promise<Completion> {
  return overHttp(connection, connection.node, { ...patient(settings), isRead: true }, async (requests) => {
    const result = await invariant.read?.(requests);
    const output = toJson(result);
    if (result !== undefined && invariant.accepts(output)) return { type: 'ok', output };
    const error = `it returned ${preview(result)} instead of ${invariant.expects}`;
    return { type: 'fail', error, kind: 'bad-request' };
  }).catch((error: unknown) => ({ type: 'fail', error: errorMessage(error) || String(error) }));
}
