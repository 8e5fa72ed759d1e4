/** Messages between services that move from machine to machine: each says now and then where it is, and since which term. */

import type { Environment, Network } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';

export interface Directory {
  networkOf(service: NodeId): Network;
  announce(terms: Readonly<Record<NodeId, number>>): void;
  /** False where the message is none of the directory's. */
  hear(machine: NodeId, body: Json): boolean;
}

type Letter = { readonly type: 'letter'; readonly from: NodeId; readonly to: NodeId; readonly body: Json };
type Serving = { readonly type: 'serving'; readonly terms: Readonly<Record<NodeId, number>> };

/** So many messages wait for services that nobody has heard of yet; more are lost, as any may be. */
const mostHeld = 200;

export function createDirectory({ nodes, network }: Environment, deliver: (letter: Letter) => void): Directory {
  const places = new Map<NodeId, { readonly machine: NodeId; readonly term: number }>();
  const held: Letter[] = [];
  const send = (letter: Letter): void => {
    const place = places.get(letter.to);
    if (place !== undefined) network.send(place.machine, letter);
    else if (held.length < mostHeld) held.push(letter);
  };
  return {
    networkOf: (from) => ({ send: (to, body) => send({ type: 'letter', from, to, body }) }),
    announce(terms) {
      for (const node of nodes) network.send(node, { type: 'serving', terms } satisfies Serving);
    },
    hear(machine, body) {
      const message = body as Letter | Serving;
      if (message.type === 'letter') {
        deliver(message);
        return true;
      }
      if (message.type !== 'serving') return false;
      for (const [service, term] of Object.entries(message.terms))
        if (term > (places.get(service)?.term ?? 0)) places.set(service, { machine, term });
      for (const letter of held.splice(0)) send(letter);
      return true;
    },
  };
}
