/**
 * What clients of mechanisms have in common: how an answer, or its absence, becomes a completion.
 *
 * | reply | completion | why |
 * | --- | --- | --- |
 * | refused connection | fail | nobody heard the request |
 * | lost connection, no answer in time | info | the node may have heard it |
 * | an answer | what `completionOf` makes of it | |
 */
import type { Client, ClientFactory, Connection, Reply } from '../../../harness/core/model/target.ts';
import type { Completion, Invocation, Json, Nanos, NodeId } from '../../../harness/core/model/types.ts';
import { field } from './fields.ts';

export interface AskOnceOptions {
  /** What is sent to the node. Without it: the operation's action, input and key. */
  request?(invocation: Invocation, session: string): Json;
  completion(body: Json, invocation: Invocation): Completion;
  /** Longer than the node's own patience, so that it is the node that gives up first. */
  readonly patience?: Nanos;
}

/** A client that asks the node it is bound to, once, and waits. */
export const askOnce =
  ({ request = asAsked, completion, patience = 2_000_000_000 }: AskOnceOptions): ClientFactory =>
  (connection): Client => {
    const session = sessionOf(connection);
    return {
      invoke(invocation, done) {
        const body = request(invocation, session);
        connection.request(invocation.node ?? connection.node, body, patience, (reply) =>
          done(reply.kind === 'answer' ? completion(reply.body, invocation) : unanswered(reply)),
        );
      },
      close() {},
    };
  };

/** The error of a call that timed out at the caller: the dependency's fault, unlike a lost connection. */
export const timeoutError = 'timeout at the dependency';

export function callCompletion(body: Json): Completion {
  const outcome = field(body, 'outcome');
  if (outcome === 'ok') return { type: 'ok', output: body };
  if (outcome === 'timeout') return { type: 'info', error: timeoutError };
  return { type: 'fail', error: String(outcome), output: body };
}

/**
 * For callers that make a call to a dependency and say what came of it:
 *
 * | outcome | completion | why |
 * | --- | --- | --- |
 * | `ok` | ok | the dependency did it |
 * | `timeout` | info | the dependency may still do it |
 * | any other, such as `error`, `rejected` | fail | it was not done |
 */
export const callClient = askOnce({
  request: ({ action, input, key = '' }) => ({
    action,
    key,
    input,
    to: field(input, 'to'),
    kind: field(input, 'kind'),
  }),
  completion: callCompletion,
});

const asAsked = ({ action, input, key = '' }: Invocation): Json => ({ action, input, key });

export const unanswered = (reply: Exclude<Reply, { kind: 'answer' }>): Completion => ({
  type: reply.kind === 'refused' ? 'fail' : 'info',
  error: reply.reason,
});

/** Names the client to the nodes. Process numbers come again after a while (the final reads), and a session must not. */
export const sessionOf = (connection: Connection): string =>
  `${connection.process}:${connection.random.int(0, 0x7fffffff)}`;

/** What a node's answer means to a client that looks for the one who leads. */
export type Heard =
  | { readonly kind: 'done'; readonly completion: Completion }
  /** It took nothing; this node leads, or nobody knows who does. */
  | { readonly kind: 'elsewhere'; readonly leader: NodeId | null }
  /** It took nothing, and may later. */
  | { readonly kind: 'busy' }
  /** It took nothing, and will never take this. Where no earlier attempt can have been performed, `instead` may be asked. */
  | { readonly kind: 'refused'; readonly because: string; readonly instead: Json }
  /** It took the request, and does not know what becomes of it. */
  | { readonly kind: 'uncertain'; readonly because: string }
  /** As `uncertain`, and asking again is of no use. */
  | { readonly kind: 'over'; readonly because: string };

export interface FollowOptions {
  /** For the whole operation, and for one node. */
  readonly operationTimeout: Nanos;
  readonly attemptTimeout: Nanos;
  /** Before another node is asked where none was named: on average, drawn anew each time. It doubles up to `longestPause`. */
  readonly retryPause: Nanos;
  /** An operation without effect may be repeated, and has failed where none of its attempts was answered. */
  readonly harmless: boolean;
  hear(body: Json, from: NodeId): Heard;
}

/** Redirections that are followed at once; after that even a hint waits its turn. */
const hops = 2;

/** Clients that keep asking are a load upon a cluster that is about to rise. */
const longestPause: Nanos = 150_000_000;

/**
 * Carries one request to whichever node leads, and tries again until it is answered or time is over. Only for requests that
 * the nodes perform once however often they come (a session and a number in it), or that change nothing. What is never done
 * is to call a change failed after an attempt whose fate is unknown: that is `info`.
 */
export function followLeader(
  connection: Connection,
  request: Json,
  first: NodeId,
  { operationTimeout, attemptTimeout, retryPause, harmless, hear }: FollowOptions,
  done: (completion: Completion) => void,
): void {
  const deadline = connection.now() + operationTimeout;
  let body = request;
  let uncertain: string | undefined;
  let redirected = 0;
  let pause = retryPause;
  attempt(first);

  function attempt(node: NodeId): void {
    const left = deadline - connection.now();
    if (left <= 0) giveUp('no leader was found in time');
    else connection.request(node, body, Math.min(left, attemptTimeout), (reply) => consider(node, reply));
  }

  function consider(node: NodeId, reply: Reply): void {
    const next = after(connection.nodes, node);
    if (reply.kind !== 'answer') {
      // `refused`: nothing listened, so nothing was done. `lost`: the node may have got it.
      if (reply.kind === 'lost') uncertain = `${node}: ${reply.reason}`;
      later(next);
      return;
    }
    const heard = hear(reply.body, node);
    switch (heard.kind) {
      case 'done':
        done(heard.completion);
        return;
      case 'elsewhere': {
        // This node did not take it, so nothing changes in what is known.
        const named = heard.leader !== null && heard.leader !== node ? heard.leader : undefined;
        if (named !== undefined && redirected++ < hops) attempt(named);
        else later(named ?? next);
        return;
      }
      case 'busy':
        later(node);
        return;
      case 'refused':
        body = heard.instead;
        if (uncertain === undefined) attempt(node);
        else giveUp(heard.because);
        return;
      case 'uncertain':
        uncertain = `${node}: ${heard.because}`;
        later(next);
        return;
      case 'over':
        uncertain = `${node}: ${heard.because}`;
        giveUp(uncertain);
    }
  }

  function later(node: NodeId): void {
    redirected = 0;
    // Spread, so that clients which were turned away together do not come back together.
    const spread = Math.round(pause * (0.5 + connection.random.unit()));
    pause = Math.max(pause, Math.min(2 * pause, longestPause));
    if (connection.now() + spread >= deadline) giveUp('no leader was found in time');
    else connection.after(spread, () => attempt(node));
  }

  function giveUp(reason: string): void {
    if (harmless || uncertain === undefined) done({ type: 'fail', error: uncertain ?? reason });
    else done({ type: 'info', error: uncertain });
  }
}

const after = (nodes: readonly NodeId[], node: NodeId): NodeId =>
  nodes[(nodes.indexOf(node) + 1) % nodes.length] as NodeId;
