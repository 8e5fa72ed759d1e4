/** Calls the `open` and `close` of a contract's client around its operations. */
import { formatDuration } from '#harness/core/measure/format';
import type { Connection } from '#harness/core/model/target';
import type { Completion, Invocation, Nanos, NodeId } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import { contextOf, perRun } from '#harness/service/context';
import { overHttp, type SessionOptions } from '#harness/service/http/session';
import { mistake, preview } from '#harness/service/mistakes';
import { describeThrown } from '#harness/service/thrown';
import type { ContractCall, WithSession } from '../client.ts';
import type { FunctionRule } from '../definition.ts';
import { errorOf } from '../history.ts';
import { isRejected, isUsualRefusal, type Opening, SessionPool } from './pool.ts';

export const sessionFunctions = ['open', 'close'] as const;

export interface SessionUse {
  readonly connection: Connection;
  readonly invocation: Invocation;
  readonly rule: FunctionRule;
  readonly settings: Omit<SessionOptions, 'isRead'>;
  readonly openWithin: Nanos;
}

/**
 * Performs an operation with a session. If none opens in time, the operation is never called, and so has failed.
 *
 * @param perform calls `onEnd` when the user's function has ended, which may be after its timeout
 */
export type InSession = (
  use: SessionUse,
  perform: (session: unknown, onEnd: () => void) => Promise<Completion>,
) => Promise<Completion>;

const poolOf = perRun(({ stack }) => {
  const pool = new SessionPool((error) => isRejected(error) && isUsualRefusal(error));
  stack?.atEnd?.(() => pool.closeAll());
  return pool;
});

/** Returns undefined for a client without `open`. @throws HarnessError if `open` or `close` is invalid */
export function sessionsOf(owner: string, client: WithSession): InSession | undefined {
  validate(owner, client);
  if (client.open === undefined) return undefined;
  return async (use, perform) => {
    const { connection, invocation, rule, openWithin } = use;
    const { node = connection.node } = invocation;
    const pool = poolOf(connection);
    const session = pool.take(node, invocation, rule, () => open(client, use, node));
    const opening = await new Promise<Opening>((resolve, reject) => {
      session.opening.then(resolve, reject);
      connection.after(openWithin, () =>
        resolve({ kind: 'failed', error: `no answer within ${formatDuration(openWithin)}` }),
      );
    });
    const completion: Completion =
      opening.kind === 'open'
        ? await perform(opening.value, () => pool.keepClosed(session))
        : { type: 'fail', error: `\`open\` failed: ${opening.error}`, kind: 'unreachable' };
    pool.giveBack(session, invocation, rule, completion);
    return completion;
  };
}

function validate(owner: string, client: WithSession): void {
  const hint = 'Write an `open` that returns a connection, and a `close` that gets it as `session`.';
  for (const name of sessionFunctions) {
    if (client[name] !== undefined && typeof client[name] !== 'function')
      throw mistake(`${owner} needs a function as \`client.${name}\`, not ${preview(client[name])}.`, hint);
  }
  if (client.close !== undefined && client.open === undefined)
    throw mistake(`${owner} has \`client.close\`, but no \`client.open\`.`, hint);
}

async function open(client: WithSession, { connection, settings }: SessionUse, node: NodeId): Promise<Opening> {
  const withCall = (session: unknown, work: (call: ContractCall) => unknown): Promise<Completion> =>
    overHttp(connection, node, { ...settings, isRead: false }, async (requests, http) => {
      await work({ ...contextOf(connection, requests, http), node, key: '', input: null, session });
      return { type: 'ok', output: null };
    });
  let opened: Opening | undefined;
  try {
    const completion = await withCall(undefined, async (call) => {
      const value = await client.open?.(call);
      const close = async (): Promise<void> => void (await withCall(value, (last) => client.close?.(last)));
      opened = { kind: 'open', value, close };
    });
    return opened ?? { kind: 'failed', error: errorOf(completion) };
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    return { kind: 'failed', error: describeThrown(error) };
  }
}
