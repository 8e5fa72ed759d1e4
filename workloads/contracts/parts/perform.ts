/** Calls the user's operations and hooks, and checks the shape of what they return. */

import { formatCount, formatDuration } from '#harness/core/measure/format';
import { followingDiscovery } from '#harness/core/model/stack/discovery';
import { stubNotes } from '#harness/core/model/stack/stub';
import type { ClientFactory, Connection } from '#harness/core/model/target';
import type { Completion, History, Invocation, Json, Nanos, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, unknown } from '#harness/core/model/verdict';
import { HarnessError, Refusal } from '#harness/core/util/errors';
import { refuseOutput } from '#harness/service/client-program/definition';
import { contextOf } from '#harness/service/context';
import { overHttp, type SessionOptions } from '#harness/service/http/session';
import { placeOf, store, toJson } from '#harness/service/json';
import { preview } from '#harness/service/mistakes';
import { describeThrown, isProgrammingError } from '#harness/service/thrown';
import type { ContractCall } from './client.ts';
import { declined } from './completions.ts';
import type { Call, FunctionRule, Plan } from './definition.ts';
import { endOf, errorOf } from './history.ts';
import { askProgram, type ProgramFunction } from './sessions/program.ts';
import type { InSession } from './sessions/sessions.ts';
import { performStream } from './stream.ts';

/** An operation or a hook, as the user wrote it. */
export interface UserFunction extends ProgramFunction {
  perform(call: ContractCall<Json>): unknown;
}

type Settings = Omit<SessionOptions, 'isRead'>;

/** A driver may have no timeout, and an operation that never ends would block its client for good. */
const requestsPerCall = 3;
const longTimeoutFactor = 10;

/** Returns a function that creates the client of a scenario. */
export function clientsOf(
  functions: ReadonlyMap<string, UserFunction | ProgramFunction>,
  inSession: InSession | undefined,
  settings: Settings,
  hookTimeout: Nanos,
  simulatedWait: Nanos,
): (adapt: Plan['adapt']) => ClientFactory {
  const shaped = createShapeCheck();
  const callOver =
    (connection: Connection): Call =>
    async (invocation) => {
      const user = functions.get(invocation.action);
      if (user === undefined) return { type: 'fail', error: `the client has no \`${invocation.action}\`` };
      const extraMs = connection.skipsIdleTime ? simulatedWait / 1e6 : 0;
      const usualMs = settings.timeoutMs * (invocation.isPatient ? longTimeoutFactor : 1);
      const timeoutMs = user.isHook ? Math.ceil(hookTimeout / 1e6) : usualMs + extraMs;
      if (!('perform' in user)) {
        const refuse: Refuse = (problem) => refuseOutput(connection, problem);
        return askProgram(connection, user, invocation, timeoutMs * 1e6, (result) =>
          shaped(invocation.action, user, result, refuse),
        );
      }
      const limit = user.isHook ? hookTimeout : requestsPerCall * timeoutMs * 1e6;
      const performWith = (opened: unknown, onEnd?: () => void): Promise<Completion> => {
        if (user.isStream) return watch(connection, user, invocation, { ...settings, timeoutMs }, shaped, opened);
        const tooLate = new Promise<Completion>((resolve) =>
          connection.after(limit, () => resolve(undecided(user, `no answer within ${formatDuration(limit)}`))),
        );
        const running = perform(connection, user, invocation, { ...settings, timeoutMs }, shaped, opened);
        if (onEnd !== undefined) running.then(onEnd, onEnd);
        return Promise.race([running, tooLate]);
      };
      if (inSession === undefined || user.isHook) return performWith(undefined);
      const use = { connection, invocation, rule: user, settings, openWithin: limit };
      return inSession(use, performWith);
    };
  const factoryFor =
    (adapt: Plan['adapt'] = (call) => call): ClientFactory =>
    (connection) => {
      const call = adapt(callOver(connection), connection);
      return {
        invoke: (invocation, done) => call(invocation).then(done),
        close() {},
      };
    };
  return inSession === undefined ? factoryFor : (adapt) => followingDiscovery(factoryFor(adapt), 'own-containers');
}

const undecided = ({ isRead }: FunctionRule, error: string): Completion => ({ type: isRead ? 'fail' : 'info', error });

async function perform(
  connection: Connection,
  user: UserFunction,
  { action, key = '', input, node = connection.node }: Invocation,
  settings: Settings,
  shaped: ShapeCheck,
  opened: unknown,
): Promise<Completion> {
  try {
    return await overHttp(
      connection,
      node,
      { ...settings, isRead: user.isRead === true, notesStatus: true },
      async (requests, session) => {
        // Nothing shows what the operation sends through a connection. A token or an ID can send nothing.
        if (typeof opened === 'object' || typeof opened === 'function') session.bypass();
        const value = await user.perform({
          ...contextOf(connection, requests, session),
          node,
          key,
          input,
          session: opened,
          ...user.extras?.(input, key),
        });
        if (user.returns !== undefined) return shaped(action, user, value);
        if (user.isHook && typeof value === 'function') {
          throw new Refusal(
            `\`${action}\` returned a function instead of calling it.`,
            'Send the request in the outer function.',
          );
        }
        if (value === false) return declined(action);
        // `get` hides a 404, which is no confirmation if the service takes writes as GET requests.
        if (session.endedNotFound() && !session.mayHaveWritten())
          return { type: 'info', error: 'HTTP 404', notes: { status: 404 } };
        return { type: 'ok', output: null };
      },
    );
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    if (!isProgrammingError(error) || user.isHook) return undecided(user, describeThrown(error));
    return shaped(action, user, error);
  }
}

const watch: typeof perform = (connection, user, invocation, settings, shaped, opened) => {
  const { returns: _, ...withoutResult } = user;
  return performStream(
    invocation,
    (stream) => perform(connection, { ...withoutResult, extras: () => stream }, invocation, settings, shaped, opened),
    (events) => shaped(invocation.action, user, events),
  );
};

type Refuse = (problem: string) => Refusal;
type ShapeCheck = (action: string, user: ProgramFunction, result: unknown, refuse?: Refuse) => Completion;

/**
 * A wrong shape is the user's mistake, until the function has returned real data in the right shape. After that it may be the
 * service's doing, as after damage to a file, so it is recorded with its value. A program can tell the two apart, so it is
 * refused in any case.
 */
function createShapeCheck(): ShapeCheck {
  const proven = new Set<string>();
  return (action, user, result, refuse) => {
    const { returns, isHook } = user;
    const { json, nan } = store(result);
    const parsed = result instanceof Error || nan !== undefined ? undefined : returns?.safeParse(json);
    if (parsed?.success) {
      if (json !== null && !(Array.isArray(json) && json.length === 0)) proven.add(action);
      const output = toJson(parsed.data);
      return user.completionOf?.(output) ?? { type: 'ok', output };
    }
    const place = placeOf(nan ?? parsed?.error.issues[0]?.path.map(String) ?? []);
    const [did, must] = user.isStream ? ['emitted', 'emit'] : ['returned', 'return'];
    const problem =
      result instanceof Error
        ? `\`${action}\` threw ${describeThrown(result)}`
        : `\`${action}\` ${did} ${preview(result)}${place && `, which is wrong${place}`}, but must ${must} ${returns?.description}`;
    if (refuse !== undefined) throw refuse(problem);
    if (proven.has(action)) return { ...undecided(user, problem), output: json, notes: { unusable: true } };
    const hint = 'Fix that function. In a `client`, `get` returns the parsed body, or null for a 404.';
    throw new Refusal(`The ${isHook ? 'hook' : 'operation'} ${problem}.`, hint);
  };
}

/**
 * A result that no checker could read may have been the wrong one. It certainly was if a read has returned plain data: an object may be
 * the service's way to report an error, and a function may throw for any reason. Damaged files may explain it, too.
 */
export const usableResults = (mayBeDamaged: (history: History) => boolean): Checker => ({
  name: 'results',
  check(history) {
    const { operations, events } = history;
    if (events.some(({ name }) => name === stubNotes.full))
      return unknown('results', 'the stubs got too many requests to record');
    const unusable = operations.filter(({ completion }) => completion.notes?.unusable);
    const [first] = unusable;
    if (first === undefined) return abstained('results', 'no result had a wrong shape to explain');
    const corrupt = mayBeDamaged(history) ? undefined : unusable.find(isCorruptRead);
    if (corrupt === undefined)
      return unknown(
        'results',
        `${formatCount(unusable.length)} of the results could not be checked: ${errorOf(first.completion)}`,
      );
    const because = `Unexpected value: ${errorOf(corrupt.completion)}. Earlier results had that shape.`;
    return invalid(
      'results',
      [{ name: 'unexpected-value', because, operations: [corrupt.index], at: endOf(corrupt) }],
      because,
    );
  },
});

/** Only a read can `fail` with a result. */
const isCorruptRead = ({ completion: { type, output } }: Operation): boolean =>
  type === 'fail' && (typeof output === 'string' || typeof output === 'number' || Array.isArray(output));
