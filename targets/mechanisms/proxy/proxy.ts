/**
 * A proxy that spreads requests over backends (M12, P12). It checks who is up, gives no backend more than it can do in time, refuses
 * what is too much, and tries a request that failed once more elsewhere, as long as few of them fail. Where one proxy is not enough, the
 * first passes sessions on to spare ones, which costs it next to nothing.
 */
import type { Environment, Node, NodeFactory } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { adjustable } from '../parts/adjustable.ts';
import { createCalls } from '../parts/calls.ts';
import { createDependency } from '../parts/dependency.ts';
import { field, numberField } from '../parts/fields.ts';
import { ownerOf } from '../parts/hash.ts';
import { createService } from '../parts/service.ts';
import { type Backend, createBackends } from './backends.ts';
import { type Settings, settingsOf } from './settings.ts';

export const proxyNode: NodeFactory = (environment, variant) => {
  const { settings, control } = adjustable(settingsOf, variant);
  if (environment.roles[environment.self] !== 'backend') return { ...createProxy(environment, settings), control };
  return createDependency(environment, { prefix: 'proxy_backend', serviceMs: settings.serviceMs, workers: 1 });
};

/** Each request earns so much of a second attempt, and so many are saved at most. */
export const [retryShare, mostRetries] = [0.1, 10];

/** Requests that wait for the proxy itself. */
export const mostWaiting = 50;

/** A spare proxy that was silent is left alone for so long. */
const restMs = 1000;

function createProxy(environment: Environment, settings: Settings): Node {
  const { self, nodes, roles, clock, network, timers, metrics, note } = environment;
  const backends = createBackends(environment, settings);
  const calls = createCalls<Json>(environment);
  const processor = createService(environment, { workers: settings.workers });
  const sessions = new Set<string>();
  const restsUntil = new Map<NodeId, number>();
  let retries = mostRetries;

  const isWell = (answer: Json | undefined): boolean => field(answer ?? null, 'outcome') === 'ok';
  const check = (): void => {
    for (const backend of settings.checks ? backends.all : []) {
      calls.ask(
        backend.id,
        (id) => ({ type: 'call', id }),
        settings.checkTimeoutMs * 1e6,
        (answer) => backends.checked(backend, isWell(answer)),
      );
    }
    timers.set('check', settings.checkEveryMs * 1e6, check);
  };

  const underWay = (): number => backends.all.reduce((sum, { requests }) => sum + requests, 0);
  const refuse = (reply: (body: Json) => void): void => {
    metrics.add('proxy_shed_total');
    reply({ outcome: 'rejected' });
  };
  const forward = (backend: Backend, session: string, reply: (body: Json) => void, attempt: number): void => {
    const since = clock.monotonic();
    backend.sent++;
    backend.requests++;
    metrics.set('proxy_active_connections', underWay());
    calls.ask(
      backend.id,
      (id) => ({ type: 'call', id }),
      settings.timeoutMs * 1e6,
      (answer) => {
        backend.requests--;
        metrics.set('proxy_active_connections', underWay());
        const outcome = answer === undefined ? 'timeout' : field(answer, 'outcome');
        if (outcome !== 'ok') note('failure', { backend: backend.id });
        backends.answered(backend, isWell(answer));
        // Where no other has room the client hears of this attempt: `rejected` would say that nothing was done.
        const other = !isWell(answer) && attempt === 1 && retries >= 1 ? backends.pick(session, backend) : undefined;
        if (other !== undefined) {
          retries--;
          metrics.add('proxy_retries_total');
          note('retry', { from: backend.id, to: other.id, outcome, attempt });
          forward(other, session, reply, attempt + 1);
          return;
        }
        reply({ outcome, backend: backend.id, tookMs: (clock.monotonic() - since) / 1e6 });
      },
    );
  };

  const serve = (session: string, reply: (body: Json) => void): void => {
    const isKnown = settings.resumesSessions && sessions.has(session);
    sessions.add(session);
    metrics.add('proxy_requests_total');
    retries = Math.min(mostRetries, retries + retryShare);
    if (settings.sheds && processor.waiting() >= mostWaiting) {
      refuse(reply);
      return;
    }
    const costMs = settings.requestMs + (isKnown ? 0 : settings.handshakeMs);
    processor.submit(costMs * 1e6, () => {
      metrics.add('proxy_busy_milliseconds_total', costMs / settings.workers);
      const backend = backends.pick(session, undefined);
      if (backend === undefined) refuse(reply);
      else forward(backend, session, reply, 1);
    });
    metrics.set('proxy_queue_length', processor.waiting());
  };

  /** Who serves a session: this proxy, or a spare one. */
  const proxyFor = (session: string): NodeId => {
    const spares = settings.scalesOut ? nodes.filter((node) => roles[node] === 'spare') : [];
    const awake = spares.filter((node) => (restsUntil.get(node) ?? 0) <= clock.monotonic());
    return ownerOf([self, ...awake], session);
  };

  return {
    start: check,
    onMessage(from, body) {
      const id = numberField(body, 'id', 0);
      if (field(body, 'type') !== 'request') calls.hear(from, id, body);
      else serve(String(field(body, 'session')), (answer) => network.send(from, { type: 'served', id, answer }));
    },
    onRequest(body, reply) {
      const session = String(field(body, 'session'));
      const proxy = proxyFor(session);
      if (proxy === self) {
        serve(session, reply);
        return;
      }
      const patience = 2 * (settings.timeoutMs + mostWaiting * settings.requestMs) * 1e6;
      calls.ask(
        proxy,
        (id) => ({ type: 'request', id, session }),
        patience,
        (answer) => {
          if (answer === undefined) restsUntil.set(proxy, clock.monotonic() + restMs * 1e6);
          reply(answer === undefined ? { outcome: 'timeout' } : field(answer, 'answer'));
        },
      );
    },
    inspect: () => ({
      role: 'proxy',
      inUse: underWay(),
      open: calls.open(),
      fullest: Math.max(...backends.all.map(({ requests }) => requests)),
      up: backends.all.filter(({ isUp }) => isUp).map(({ id }) => id),
      sent: Object.fromEntries(backends.all.map(({ id, sent }) => [id, sent])),
    }),
  };
}
