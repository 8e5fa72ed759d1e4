/**
 * A client that keeps one connection to each node that it is asked to speak to. It connects when it is first asked, and again when it
 * is asked after its connection broke; it never sends anything twice.
 */
import { promisedClient } from '../../../harness/core/model/define.ts';
import type { Client, Connection } from '../../../harness/core/model/target.ts';
import type { Completion, Invocation, NodeId } from '../../../harness/core/model/types.ts';
import { wordsOf } from '../../../harness/core/util/errors.ts';

export interface Session {
  /** False once it is broken: nothing more can be sent through it. */
  isOpen(): boolean;
  /** Ends it at once. */
  end(): void;
}

export interface SessionClientParts<S extends Session> {
  /** `host:port`. Rejects where nobody answers there in time: then nothing was sent. */
  connect(address: string, node: NodeId): Promise<S>;
  carry(invocation: Invocation, session: S, node: NodeId): Promise<Completion>;
  /** The server answered, and refused: it certainly did nothing, and the connection goes on. */
  isRefusal(error: unknown): boolean;
  /** Whom to ask instead, where the server did nothing but name another one. */
  redirected?(error: unknown): NodeId | undefined;
}

/** Who is sent on more often than that is led around in a circle. */
const mostRedirections = 3;

export function sessionClient<S extends Session>(cluster: Connection, parts: SessionClientParts<S>): Client {
  const { connect, carry, isRefusal } = parts;
  const { sessionTo, end } = createSessions((node) => connect(cluster.address(node), node));
  const ask = async (node: NodeId, invocation: Invocation, redirections: number): Promise<Completion> => {
    let session: S;
    try {
      session = await sessionTo(node);
    } catch (error) {
      return { type: 'fail', error: `not connected, so nothing was sent: ${wordsOf(error)}` };
    }
    try {
      return await carry(invocation, session, node);
    } catch (error) {
      const other = parts.redirected?.(error);
      if (other !== undefined && redirections < mostRedirections) return ask(other, invocation, redirections + 1);
      if (!isRefusal(error)) session.end();
      return classify(invocation, error, isRefusal);
    }
  };
  return promisedClient((invocation) => ask(invocation.node ?? cluster.node, invocation, 0), end);
}

/** One connection to each node, made when it is asked for and there is none that is open. */
export function createSessions<S extends Session>(connect: (node: NodeId) => Promise<S>) {
  const sessions = new Map<NodeId, S>();
  let hasEnded = false;
  const end = (): void => {
    hasEnded = true;
    for (const session of sessions.values()) session.end();
  };
  const sessionTo = async (node: NodeId): Promise<S> => {
    const known = sessions.get(node);
    if (known?.isOpen() === true) return known;
    if (hasEnded) throw new Error('the client is closed');
    const session = await connect(node);
    sessions.set(node, session);
    // It was closed while this one was being made.
    if (hasEnded) end();
    return session;
  };
  return { sessionTo, end };
}

/** Does something through a connection of its own. */
export const briefly =
  <S extends Session>(connect: (address: string) => Promise<S>) =>
  async <T>(address: string, action: (session: S) => Promise<T>): Promise<T> => {
    const session = await connect(address);
    return action(session).finally(() => session.end());
  };

/** What an operation came to that was sent, and brought an error. */
export function classify(
  { action }: Pick<Invocation, 'action'>,
  error: unknown,
  isRefusal: (error: unknown) => boolean,
): Completion {
  // A read that came to nothing has changed nothing, whatever became of it.
  return { type: action === 'read' || isRefusal(error) ? 'fail' : 'info', error: wordsOf(error) };
}
