/**
 * The caller whose calls a library guards. Around it all is as in our own mechanisms: clients ask it to call a dependency, and are told
 * what came of it. A request waits for its answer as long as it takes, as a request over HTTP does, unless it is aborted.
 */
import { setMaxListeners } from 'node:events';
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { createCalls } from '../../mechanisms/parts/calls.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';

export interface Request {
  readonly to: NodeId;
  /**
   * Sends it. Rejects with what the dependency says, or when it is aborted.
   *
   * @param leftMs for how long somebody waits for the answer, where that is known: later it is of no use
   */
  send(signal?: AbortSignal, leftMs?: number): Promise<void>;
}

export interface Guard {
  /** Makes the call by way of the library. What it rejects with is told by `outcomeOf`. */
  call(request: Request): Promise<unknown>;
  /** How an error of the library's is told: `rejected`, `timeout`; `error` for all others. */
  outcomeOf(error: unknown): string;
  /** What else is known of a call when it ends. */
  about?(request: Request): { readonly [name: string]: Json };
  inspect?(): { readonly [name: string]: Json };
}

/** A request that nobody answers ends with its connection. */
const connectionMs = 10_000;

export function createCaller(environment: Environment, guard: Guard): Node {
  const { clock, metrics, note } = environment;
  const calls = createCalls<Json>(environment);
  /** Requests that are being made, by dependency, and how many there were at most. */
  const open = new Map<NodeId, { now: number; most: number }>();

  const send = (to: NodeId, signal: AbortSignal | undefined, leftMs: number | null = null): Promise<void> => {
    const count = open.get(to) ?? { now: 0, most: 0 };
    open.set(to, count);
    if (++count.now > count.most) {
      count.most = count.now;
      note('requests', { to, at: count.now });
    }
    metrics.add('library_attempts_total');
    return new Promise<void>((resolve, reject) => {
      signal?.throwIfAborted();
      const request = (id: number): Json => ({ type: 'call', id, leftMs });
      const id = calls.ask(to, request, connectionMs * 1e6, (answer) =>
        field(answer ?? null, 'outcome') === 'ok' ? resolve() : reject(new Error('error')),
      );
      if (signal === undefined) return;
      // Many requests may have one signal.
      setMaxListeners(0, signal);
      signal.addEventListener('abort', () => {
        calls.drop(id);
        reject(signal.reason as Error);
      });
    }).finally(() => count.now--);
  };

  return {
    start() {},
    onMessage(from, body) {
      calls.hear(from, numberField(body, 'id', 0), body);
    },
    onRequest(body, reply) {
      const to = String(field(body, 'to'));
      const since = clock.monotonic();
      const request: Request = { to, send: (signal, leftMs) => send(to, signal, leftMs) };
      const end = (outcome: string): void =>
        reply({ ...guard.about?.(request), outcome, instance: to, tookMs: (clock.monotonic() - since) / 1e6 });
      metrics.add('library_calls_total');
      guard.call(request).then(
        () => end('ok'),
        (error: unknown) => end(guard.outcomeOf(error)),
      );
    },
    inspect: () => ({ role: 'caller', ...guard.inspect?.() }),
  };
}

/** After so long the request is given up: what a library's own time limit may or may not do. */
export function sendWithin(environment: Environment, request: Request, ms: number): Promise<void> {
  const controller = new AbortController();
  const name = `limit ${limits.set(environment, (limits.get(environment) ?? 0) + 1).get(environment)}`;
  environment.timers.set(name, ms * 1e6, () => controller.abort(new Error('timeout')));
  return request.send(controller.signal, ms).finally(() => environment.timers.cancel(name));
}

const limits = new WeakMap<Environment, number>();
