/**
 * One of several lock services, of which that one serves whose replica leads (as in Chubby: Burrows 2006). Only how far the tokens have come
 * is replicated, and every grant waits for a majority to know of its token. So a service that has been replaced grants nothing more, and the
 * new one waits for the leases of the old, as a single lock does when it was restarted.
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { consensusNode } from '../consensus/consensus.ts';
import type { Answer } from '../consensus/messages.ts';
import { createLock, type TokenStore } from '../lock/lock.ts';
import type { Message } from '../lock/messages.ts';
import { field, numberField } from '../parts/fields.ts';

/** How often a server looks whether it leads. */
const lookEvery = 10_000_000;

const key = 'tokens';

export function createServer(environment: Environment, variant: VariantSettings): Node {
  const { self, nodes, roles, timers } = environment;
  const servers: readonly NodeId[] = nodes.filter((node) => roles[node] === 'lock');
  const replica = consensusNode({ ...environment, nodes: servers }, variant);
  /** The service of this reign, and the term of that. */
  let service: Node | undefined;
  let reign = 0;

  const reignNow = (): number => {
    const state = replica.inspect();
    return field(state, 'role') === 'leader' ? numberField(state, 'term', 0) : 0;
  };

  const tokensOf = (term: number, from: number): TokenStore => {
    const session = `${self} ${term}`;
    let seq = 0;
    return {
      isShared: variant.asksForEachToken !== false,
      open(ready) {
        timers.set('opened', 0, ready);
        const append = (upTo: Json, durable: () => void): void => {
          if (reign !== term) return;
          replica.onRequest({ op: 'write', key, value: upTo, session, seq: ++seq }, (body) => {
            if (reign !== term) return;
            if ((body as Answer).ok) durable();
            else resign();
          });
        };
        return { records: from === 0 ? [] : [from], journal: { append } };
      },
    };
  };

  const resign = (): void => {
    service = undefined;
    reign = 0;
  };

  const takeOver = (term: number): void => {
    service = undefined;
    reign = term;
    replica.onRequest({ op: 'read', key }, (body) => {
      const answer = body as Answer;
      if (reign !== term) return;
      if (!answer.ok) return resign();
      service = createLock(environment, variant, tokensOf(term, Number(answer.value ?? 0)));
      service.start();
    });
  };

  const look = (): void => {
    const term = reignNow();
    if (term === 0) resign();
    else if (term !== reign) takeOver(term);
    timers.set('look', lookEvery, look);
  };

  return {
    start() {
      replica.start();
      look();
    },
    onMessage(from, body) {
      const { type } = body as Message;
      if (type !== 'acquire' && type !== 'release' && type !== 'forget') replica.onMessage(from, body);
      else service?.onMessage(from, body);
    },
    onRequest(_body, reply) {
      reply({ outcome: 'not-done', because: `${self} is a lock; ask a holder` });
    },
    inspect: () => ({ role: 'lock', term: reignNow(), ...(service?.inspect() as object | undefined) }) as Json,
  };
}
