/** What an action, a read, a login and `setup` can do besides plain HTTP requests, and what they share during one run. */
import type { Connection } from '../core/model/target.ts';
import type { Json } from '../core/model/types.ts';
import { execOf } from './exec.ts';
import type { HttpRequests, Session } from './http/session.ts';
import { refuseUnknownKeys } from './mistakes.ts';
import { pollUntilComplete } from './polling.ts';
import { type Queries, queriesOf } from './stores/queries.ts';
import { type FormFields, type FormOptions, type Page, type Submission, submitForm } from './users/form.ts';

/**
 * What `setup` returned. To give its fields their types, extend this interface.
 *
 * @example declare module 'pitchpole' { interface SetupData { products: number[] } }
 */
export interface SetupData {
  readonly [name: string]: Json;
}

/** Requests that keep cookies and follow redirects as a browser does. */
export interface BrowserRequests extends HttpRequests {
  /** Loads the page, fills in its form, and submits it together with its hidden fields. */
  form(path: string, fields?: FormFields, options?: FormOptions): Promise<Page>;
  /** Requests to another service or node: `at('bank').get('/transfers')`. Default for `port`: its first. */
  at(service: string, port?: number): BrowserRequests;
}

/** What actions, reads, logins and `setup` have in common. */
export interface ServiceContext extends BrowserRequests, Queries {
  /** What `setup` returned in this run. */
  readonly data: SetupData;
  /**
   * Runs a command in one of the run's containers, without a shell, and returns its standard output. Throws unless it exits with 0.
   * Not in the simulator.
   *
   * @example exec('db', ['pg_ctl', 'promote'])
   */
  exec(container: string, command: readonly (string | number)[]): Promise<string>;
  /**
   * Repeats `read` until it does not throw and no field of its result is undefined, null, `''` or false. After 5 s, or three times
   * `timeoutMs` if that is less, it returns the last result. If `read` still throws then, that counts as a refused request.
   *
   * @example poll(async () => ({ url: (await get<{ url?: string }>('/exports/7')).url }))
   */
  poll<Result extends object>(read: () => Promise<Result>): Promise<Result>;
}

/** Returns a function that gives each run a value of its own. */
export function perRun<Value>(create: (connection: Connection) => Value): (connection: Connection) => Value {
  const values = new WeakMap<object, Value>();
  return (connection) => {
    const run = connection.stack ?? connection;
    if (!values.has(run)) values.set(run, create(connection));
    return values.get(run) as Value;
  };
}

export const setupOf = perRun((): { data: SetupData } => ({ data: {} }));

export function contextOf(
  connection: Connection,
  requests: HttpRequests,
  { timeoutMs, bypass }: Session,
  submitted?: (submission: Submission) => void,
): ServiceContext {
  const withForms = (plain: HttpRequests): BrowserRequests => ({
    ...plain,
    at: (service, port) => withForms(plain.at(service, port)),
    async form(path, fields = {}, options = {}) {
      refuseUnknownKeys('`form`', options, ['action', 'headers']);
      const submission = await submitForm(plain.send, path, fields, options, (value) =>
        connection.stack?.learnSecret(value),
      );
      submitted?.(submission);
      return submission.page;
    },
  });
  return {
    ...withForms(requests),
    ...queriesOf(connection, { timeoutMs, sending: bypass }),
    ...setupOf(connection),
    exec: execOf(connection, { timeoutMs, bypass }),
    poll: (read) => pollUntilComplete(timeoutMs, read),
  };
}
