/**
 * The nodes of the lock mechanism (M13, P13): a lock service `l1` that grants leases in request order, holders `h1`,
 * `h2`, ... that work under them, and a resource `r1` that the lock protects.
 *
 * The lock service is a single node that persists only its token counter. Leases need not be persisted, because a
 * restarted service grants nothing until any earlier lease must have expired (Gray and Cheriton 1989).
 */
import type { Environment, Node, NodeFactory } from '#harness/core/model/node';
import type { Json, Nanos, NodeId, VariantSettings } from '#harness/core/model/types';
import { openJournal } from '../parts/journal.ts';
import { createHolder } from './holder.ts';
import type { Message } from './messages.ts';
import { createResource } from './resource.ts';
import { type Settings, settingsOf } from './settings.ts';
import { createTokens, type TokenStore, type Tokens } from './tokens.ts';

export const lockNode: NodeFactory = (environment, variant) => {
  const role = environment.roles[environment.self];
  if (role === 'lock') return createLock(environment, variant);
  return role === 'resource' ? createResource(environment, variant) : createHolder(environment, variant);
};

interface Waiter {
  readonly node: NodeId;
  readonly id: number;
  readonly owner: string;
  readonly ttlMs: number;
  readonly since: Nanos;
}

interface Lease {
  readonly node: NodeId;
  readonly id: number;
  readonly owner: string;
  readonly token: number;
  readonly until: Nanos;
}

/** The number of completed requests to remember, so that late duplicates are recognized. */
const remembered = 1000;

/** The polling interval for wall-clock deadlines, which timers cannot track. */
const pollInterval: Nanos = 10_000_000;

export function createLock(
  environment: Environment,
  variant: VariantSettings,
  store: TokenStore = { open: (ready) => openJournal(environment.disk, 'tokens', ready) },
): Node {
  const { clock, network, metrics } = environment;
  const settings = settingsOf(variant);
  const tokens = createTokens(environment, store, settings.tokensAtATime);
  const completed = createRequestSet();
  const send = (to: NodeId, message: Message): void => network.send(to, message);
  const { leases, queues, queueOf, serve, end, start } = createLeaseTable(environment, settings, tokens, completed);

  const receive = (from: NodeId, message: Message): void => {
    switch (message.type) {
      case 'acquire': {
        const { id, key, owner } = message;
        const queue = queueOf(key);
        const known = (waiter: Waiter): boolean => waiter.node === from && waiter.id === id;
        if (queue.some(known) || completed.has(from, id)) return;
        if (settings.detectsDeadlocks && isDeadlock(leases, queues, owner, key)) {
          completed.add(from, id);
          metrics.add('lock_deadlocks_total');
          send(from, { type: 'deadlock', id });
          return;
        }
        const ttlMs = Math.min(message.ttlMs, settings.maximumTtlMs);
        queue.push({ node: from, id, owner, ttlMs, since: clock.monotonic() });
        serve(key);
        return;
      }
      case 'forget': {
        const { id, key } = message;
        completed.add(from, id);
        queues.set(
          key,
          queueOf(key).filter((waiter) => waiter.node !== from || waiter.id !== id),
        );
        const lease = leases.get(key);
        if (lease?.node === from && lease.id === id) end(key, 'released');
        serve(key);
        return;
      }
      case 'release': {
        const { id, key, token: given } = message;
        const isCurrent = leases.get(key)?.token === given;
        if (isCurrent) {
          completed.add(from, id);
          end(key, 'released');
        }
        // If another process granted the lease, it may also have performed a copy of this request.
        const held = completed.has(from, id) || (tokens.isOwn(given) ? false : null);
        send(from, { type: 'released', id, held });
        serve(key);
      }
    }
  };

  return {
    start,
    onMessage(from, body) {
      receive(from, body as Message);
    },
    onRequest(_body, reply) {
      reply({ outcome: 'not-done', because: `${environment.self} is the lock; ask a holder` });
    },
    inspect() {
      const held: Record<string, Json> = {};
      for (const [key, { node, token: given }] of leases) held[key] = { holder: node, token: given };
      const waiting: Record<string, Json> = {};
      for (const [key, queue] of queues) waiting[key] = queue.map(({ node }) => node);
      return { role: 'lock', token: tokens.last(), held, waiting };
    },
  };
}

/** The current lease and the queue of each key, with the timers that expire leases and grant the next ones. */
function createLeaseTable(environment: Environment, settings: Settings, tokens: Tokens, completed: RequestSet) {
  const { clock, timers, network, metrics, note } = environment;
  const leases = new Map<string, Lease>();
  const queues = new Map<string, Waiter[]>();
  let opensAt: Nanos = 0;

  /** The clock that leases use. */
  const time = (): Nanos => (settings.monotonicLeases ? clock.monotonic() : clock.now());

  const queueOf = (key: string): Waiter[] => {
    const found = queues.get(key);
    if (found !== undefined) return found;
    const fresh: Waiter[] = [];
    queues.set(key, fresh);
    return fresh;
  };

  const grant = (key: string, { node, id, owner, ttlMs, since }: Waiter): void => {
    const token = tokens.next();
    completed.add(node, id);
    // Read the clock once: the holder computes its expiry from `waitedMs`, and the process may stall between two reads.
    const granted = tokens.leaseStart();
    const now = settings.monotonicLeases ? granted : clock.now();
    leases.set(key, { node, id, owner, token, until: now + ttlMs * 1e6 });
    metrics.add('lock_grants_total');
    note('granted', { key, holder: node, token, ttlMs });
    network.send(node, { type: 'granted', id, token, ttlMs, waitedMs: (granted - since) / 1e6 } satisfies Message);
    expireLater(key, now);
  };

  const expireLater = (key: string, now: Nanos): void => {
    const lease = leases.get(key);
    if (lease === undefined) return;
    const left = Math.max(0, lease.until - now);
    timers.set(`lease ${key}`, settings.monotonicLeases ? left : Math.min(left, pollInterval), () => serve(key));
  };

  const end = (key: string, why: 'expired' | 'released'): void => {
    const lease = leases.get(key);
    if (lease === undefined) return;
    leases.delete(key);
    timers.cancel(`lease ${key}`);
    metrics.add(why === 'expired' ? 'lock_expiries_total' : 'lock_releases_total');
    note(why, { key, holder: lease.node, token: lease.token });
  };

  /** Expires the current lease if it is due, and grants the next one if the lock is free. */
  const serve = (key: string): void => {
    const now = time();
    const lease = leases.get(key);
    if (lease !== undefined && now >= lease.until) end(key, 'expired');
    if (leases.has(key)) expireLater(key, now);
    else if (now >= opensAt && queueOf(key).length > 0) {
      if (tokens.hasReserved()) grant(key, (settings.fifo ? queueOf(key).shift() : queueOf(key).pop()) as Waiter);
      else tokens.reserve(serveAll);
    }
    metrics.set(
      'lock_waiting',
      [...queues.values()].reduce((sum, queue) => sum + queue.length, 0),
    );
  };

  const serveAll = (): void => {
    for (const key of queues.keys()) serve(key);
  };

  const openLater = (): void => {
    const left = opensAt - time();
    if (left <= 0) serveAll();
    else timers.set('open', Math.min(left, pollInterval), openLater);
  };

  const start = (): void => {
    tokens.open(openLater);
    // If no token was ever reserved, there are no earlier leases to wait for.
    opensAt = tokens.last() === 0 ? time() : time() + settings.maximumTtlMs * 1e6;
  };

  return { leases, queues, queueOf, serve, end, start };
}

/**
 * Whether `owner` would wait for itself. Each owner waits for at most one lock and each lock has one holder, so the
 * wait-for graph is a path. Requesting a lock that one already holds is not a deadlock, because that lease will
 * expire.
 */
function isDeadlock(
  leases: ReadonlyMap<string, Lease>,
  queues: ReadonlyMap<string, readonly Waiter[]>,
  owner: string,
  key: string,
): boolean {
  const seen = new Set<string>();
  for (let wanted: string | undefined = key; wanted !== undefined && !seen.has(wanted);) {
    const holder = leases.get(wanted)?.owner;
    if (holder === owner) return wanted !== key;
    seen.add(wanted);
    wanted = [...queues].find(([, queue]) => queue.some((waiter) => waiter.owner === holder))?.[0];
  }
  return false;
}

interface RequestSet {
  add(node: NodeId, id: number): void;
  has(node: NodeId, id: number): boolean;
}

/** A set of the most recent requests. */
function createRequestSet(): RequestSet {
  const names = new Set<string>();
  return {
    has: (node, id) => names.has(`${node} ${id}`),
    add(node, id) {
      names.add(`${node} ${id}`);
      for (const oldest of names) {
        if (names.size <= remembered) break;
        names.delete(oldest);
      }
    },
  };
}
