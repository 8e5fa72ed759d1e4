/**
 * Those who need the lock: a holder acquires leases for its clients' sessions, writes to the resource under them and gives
 * them back. It looks at its lease before it works on a write, as everybody does, and not again before it sends it: between
 * the two lies the moment that no holder can guard by itself.
 *
 * A lease counts from when it was asked for, plus the time that the request stood in line, which is never
 * later than the lock's own count. So a holder on a sound clock knows that its lease is over before anybody else is granted one.
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json, Nanos, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { createCalls } from '../parts/calls.ts';
import type { Answer, Message, Request } from './messages.ts';
import { settingsOf } from './settings.ts';

/** After this a question to the lock or to the resource counts as unanswered. */
const patience: Nanos = 2_000_000_000;

/** Of several lock services one answers, and which one may change: all are asked until it does. */
const again: Nanos = 100_000_000;

interface Lease {
  readonly token: number;
  readonly until: Nanos;
}

/** What the lock and the resource answer. */
type Heard = Extract<Message, { readonly type: 'granted' | 'deadlock' | 'released' | 'written' }>;

const nameOf = (session: string, key: string): string => `${session} ${key}`;

export function createHolder(environment: Environment, variant: VariantSettings): Node {
  const { clock, timers, network, random, roles, nodes, metrics } = environment;
  const settings = settingsOf(variant);
  const locks = nodes.filter((node) => roles[node] === 'lock');
  const resource = nodes.find((node) => roles[node] === 'resource') as NodeId;
  const leases = new Map<string, Lease>();
  const calls = createCalls<Heard>(environment);
  let works = 0;

  const leaseOf = (name: string): Lease | undefined => {
    const lease = leases.get(name);
    if (lease === undefined || clock.monotonic() < lease.until) return lease;
    leases.delete(name);
    return undefined;
  };

  /** The answer or `unknown` is the client's. */
  const ask = (
    whom: readonly NodeId[],
    message: (id: number) => Message,
    reply: (answer: Answer) => void,
    answer: (heard: Heard) => Answer,
    late: (id: number) => void = () => {},
  ): void => {
    const wanted = { count: 1, patience, again: whom.length === 1 ? patience : again };
    const id = calls.collect(whom, message, wanted, (answers) => {
      const [heard] = answers.values();
      if (heard !== undefined) return reply(answer(heard));
      late(id);
      reply({ outcome: 'unknown', because: `no answer from ${whom.join(', ')} in time` });
    });
  };

  const acquire = (session: string, key: string, ttlMs: number, reply: (answer: Answer) => void): void => {
    const askedAt = clock.monotonic();
    ask(
      locks,
      (id) => ({ type: 'acquire', id, key, ttlMs, owner: session }),
      reply,
      (heard) => {
        if (heard.type === 'deadlock')
          return { outcome: 'not-done', because: 'deadlock: who holds it waits for what this session holds' };
        // Stryker disable next-line ConditionalExpression: for the compiler; the lock gives no other answer
        if (heard.type !== 'granted') return { outcome: 'unknown', because: 'the lock gave another answer' };
        const { token, waitedMs } = heard;
        leases.set(nameOf(session, key), { token, until: askedAt + (waitedMs + heard.ttlMs) * 1e6 });
        return { outcome: 'done', value: { token, ttlMs: heard.ttlMs, waitedMs } };
      },
      (id) => {
        for (const lock of locks) network.send(lock, { type: 'forget', id, key } satisfies Message);
      },
    );
  };

  const write = (name: string, key: string, value: Json, reply: (answer: Answer) => void): void => {
    const lease = leaseOf(name);
    if (lease === undefined) {
      metrics.add('lock_late_holders_total');
      reply({ outcome: 'not-done', because: 'the lease has run out' });
      return;
    }
    // Stryker disable next-line ArithmeticOperator: it stands for any work, however short
    const workMs = settings.workMs + settings.workJitterMs * random.unit();
    // Stryker disable next-line UpdateOperator,ArithmeticOperator: any name will do that no other timer has, and any time
    timers.set(`work ${works++}`, Math.round(workMs * 1e6), () =>
      ask(
        [resource],
        (id) => ({ type: 'write', id, key, token: lease.token, value }),
        reply,
        (heard) => {
          if (heard.type === 'written' && !heard.taken)
            return { outcome: 'not-done', because: `token ${lease.token} was refused: ${heard.newest} has been seen` };
          return { outcome: 'done', value: { token: lease.token } };
        },
      ),
    );
  };

  const release = (name: string, key: string, reply: (answer: Answer) => void): void => {
    const lease = leaseOf(name);
    leases.delete(name);
    if (lease === undefined) {
      reply({ outcome: 'not-done', because: 'the lease has run out' });
      return;
    }
    ask(
      locks,
      (id) => ({ type: 'release', id, key, token: lease.token }),
      reply,
      (heard) =>
        heard.type === 'released' && heard.held
          ? { outcome: 'done', value: { token: lease.token } }
          : { outcome: 'not-done', because: 'the lease had run out' },
    );
  };

  return {
    start() {},
    onMessage(from, body) {
      const message = body as Message;
      switch (message.type) {
        case 'granted':
        case 'deadlock':
        case 'released':
        case 'written':
          calls.hear(from, message.id, message);
      }
    },
    onRequest(body, reply) {
      const request = body as Request;
      if (request.op === 'read') {
        reply({ outcome: 'not-done', because: `${environment.self} is a holder; ask the resource` });
        return;
      }
      const name = nameOf(request.session, request.key);
      if (request.op === 'acquire') acquire(request.session, request.key, request.ttlMs, reply);
      else if (request.op === 'write') write(name, request.key, request.value, reply);
      else release(name, request.key, reply);
    },
    inspect() {
      const now = clock.monotonic();
      const held = [...leases]
        .filter(([, { until }]) => now < until)
        .map(([name, { token }]) => [name, token] as const);
      return { role: 'holder', holds: Object.fromEntries(held), asked: calls.open() };
    },
  };
}
