/** The hooks of a service's tests under load: what an operator does meanwhile, such as a compaction. Each call is a fault. */

import { formatCount, formatDuration } from '../core/measure/format.ts';
import { outcomeOfHook } from '../core/measure/hooks.ts';
import { injectedFaults } from '../core/measure/phases.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import { type HookOutcome, hookFault, hookOutcomeNote } from '../core/model/steps.ts';
import type { ClientFactory, Connection, FaultRule } from '../core/model/target.ts';
import type { Completion, Json, NodeId } from '../core/model/types.ts';
import { abstained, type Checker, measured, unknown, valid } from '../core/model/verdict.ts';
import { HarnessError } from '../core/util/errors.ts';
import { groupBy } from '../core/util/groups.ts';
import { contextOf, type ServiceContext } from './context.ts';
import { type HttpOptions, overHttp, sessionOptions } from './http/session.ts';
import { isObject } from './json.ts';
import { mistake, preview, requireFunction } from './mistakes.ts';
import { describeThrown } from './thrown.ts';

/**
 * What an operator does, by name. Each sends its requests to `node`, and may take up to 30 s. In the search, `input` is the node that
 * `transfer` makes the leader, that `leave` removes, and that `join` adds again.
 */
export type ServiceHooks = Readonly<
  Record<string, (context: ServiceContext & { readonly node: NodeId; readonly input?: NodeId }) => Promise<unknown>>
>;

export const hookTimeout = seconds(30);
/** Keeps a hook apart from an operation of the same name. */
export const hookAction = (name: string): string => `hooks.${name}`;
/** The hooks that the search calls with another node as their input. */
export const memberHooks: readonly string[] = ['transfer', 'leave', 'addLearner', 'join'];

/** Stands for a hook that the workload's client performs by itself. */
export const hookOfClient: ServiceHooks[string] = async () => {};

/** @throws HarnessError unless they are functions by name */
export function validateHooks(hooks: ServiceHooks): void {
  const example = "({ post }) => post('/compact')";
  if (!isObject(hooks) || Object.keys(hooks).length === 0) {
    throw mistake(`\`hooks\` needs functions by name, not ${preview(hooks)}.`, `Write \`{ compact: ${example} }\`.`);
  }
  for (const [name, hook] of Object.entries(hooks)) requireFunction('`hooks`', name, hook, example);
}

/** Calls each hook again and again. */
export const hookRules = (names: readonly string[]): FaultRule[] =>
  names.map((name) => ({
    nemesis: hookFault,
    options: { action: hookAction(name), input: null },
    first: [seconds(1), seconds(2)],
    lasts: milliseconds(200),
    gap: [0, seconds(1)],
  }));

/** Lets the client of a workload call the hooks too. */
export function withHooks(factory: ClientFactory, hooks: ServiceHooks, http: HttpOptions = {}): ClientFactory {
  const settings = {
    ...sessionOptions('`http`', { trustAccepted: true, ...http, timeoutMs: hookTimeout / 1e6 }),
    isRead: false,
  };
  const byAction = new Map(Object.entries(hooks).map(([name, hook]) => [hookAction(name), hook]));

  async function call(connection: Connection, hook: ServiceHooks[string], input: Json): Promise<Completion> {
    const { node } = connection;
    try {
      return await overHttp(connection, node, settings, async (requests, session) => {
        const result = await hook({
          ...contextOf(connection, requests, session),
          node,
          ...(typeof input === 'string' && { input }),
        });
        if (result === false) return { type: 'fail', error: 'it returned false' };
        // `get` hides a 404.
        if (session.endedNotFound() && !session.mayHaveWritten()) return { type: 'fail', error: 'HTTP 404' };
        return { type: 'ok', output: null };
      });
    } catch (error) {
      if (error instanceof HarnessError) throw error;
      return { type: 'info', error: describeThrown(error) };
    }
  }
  const extended: ClientFactory = (connection, variant) => {
    const client = factory(connection, variant);
    return {
      close: () => client.close(),
      invoke(invocation, done) {
        const hook = byAction.get(invocation.action);
        if (hook === undefined || hook === hookOfClient) return client.invoke(invocation, done);
        return Promise.race([call(connection, hook, invocation.input), timedOut(connection)]).then(done);
      },
    };
  };
  return Object.assign(extended, factory);
}

const timedOut = (connection: Connection): Promise<Completion> =>
  new Promise((resolve) =>
    connection.after(hookTimeout, () =>
      resolve({ type: 'info', error: `no answer within ${formatDuration(hookTimeout)}` }),
    ),
  );

/** A hook that never succeeded has tested nothing. */
export const hooksWorked: Checker = {
  name: 'hooks',
  check(history) {
    const calls = injectedFaults(history).filter(({ nemesis }) => nemesis === hookFault);
    if (calls.length === 0) return abstained('hooks', 'no hook was called');
    const outcomes = history.events
      .filter(({ name }) => name === hookOutcomeNote)
      .map(({ data }) => data as HookOutcome);
    const summaries: string[] = [];
    for (const [action, own] of groupBy(calls, ({ options }) => options.action)) {
      const { length } = outcomes.filter((outcome) => outcome.action === action && outcome.type === 'ok');
      if (length === 0) {
        // The other calls may have met a node that was down.
        const telling = own.find((call) => outcomeOfHook(history, call)?.isUnanswered === undefined) ?? own[0];
        return unknown('hooks', `\`${action}\` never succeeded (${telling?.what}): check its request`);
      }
      summaries.push(`\`${action}\`: ${formatCount(length)} of ${formatCount(own.length)} calls succeeded.`);
    }
    return measured(valid('hooks', summaries.join(' ')));
  },
};
