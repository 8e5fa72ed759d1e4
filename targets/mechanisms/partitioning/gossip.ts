/**
 * Who is alive, by SWIM (Das, Gupta and Motivala, 2002). In each period a node probes one other: itself first, then through a few more.
 * Who does not answer is suspected, and after a while held dead, unless it hears of that and says otherwise with a higher incarnation.
 *
 * News travels on the probes and their answers, a few at a time. So the traffic is the same however much happens.
 */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { Settings } from './settings.ts';

/** Of two that name one incarnation the later in this list counts. */
const statuses = ['alive', 'suspect', 'dead'] as const;
type News = { readonly node: NodeId; readonly incarnation: number; readonly status: (typeof statuses)[number] };

/** `probe`: is `target` there? `ack`: it is. Either may go through a third node. `state` is news alone. */
type Probe = { readonly says: 'probe' | 'ack' | 'state'; readonly asker: NodeId; readonly target: NodeId };
export type GossipMessage = Probe & { readonly kind: 'gossip'; readonly news: readonly News[] };

export interface Gossip {
  start(): void;
  hear(from: NodeId, message: GossipMessage): void;
  isDead(node: NodeId): boolean;
}

/** Through so many others a silent node is probed. */
export const helpers = 2;
/** For so many periods a node is suspected. */
const suspicion = 5;
/** So much news goes with one message. */
const batch = 6;

export function createGossip(
  { self, nodes, network, timers, random, metrics }: Environment,
  settings: Settings,
): Gossip {
  const period = settings.gossipEveryMs * 1e6;
  const peers = random.shuffle(nodes.filter((node) => node !== self));
  const members = new Map(nodes.map((node): [NodeId, News] => [node, { node, incarnation: 0, status: 'alive' }]));
  /** How often the news of each is still to be told. */
  const untold = new Map<NodeId, number>();
  let silent: NodeId | undefined;

  const known = (node: NodeId): News => members.get(node) as News;
  const isDead = (node: NodeId): boolean => known(node).status === 'dead';

  /** The least told first; and always what concerns these two, so that one that is held dead learns of it. */
  const nextNews = (to: NodeId): News[] => {
    const told = [...untold].sort(([, a], [, b]) => b - a).slice(0, batch);
    for (const [node, left] of told) {
      if (left > 1) untold.set(node, left - 1);
      else untold.delete(node);
    }
    return [self, to, ...told.map(([node]) => node)].map(known);
  };
  const send = (to: NodeId, probe: Probe, news = nextNews(to)): void => {
    metrics.add('gossip_messages_total');
    network.send(to, { ...probe, kind: 'gossip', news } satisfies GossipMessage);
  };

  const learn = (heard: News): void => {
    const { node, incarnation } = heard;
    if (!overrides(heard, known(node))) return;
    const news: News = node === self ? { node, incarnation: incarnation + 1, status: 'alive' } : heard;
    members.set(node, news);
    metrics.set('gossip_members_dead', nodes.filter(isDead).length);
    // Where it has said otherwise by then, this is old news.
    if (news.status === 'suspect')
      timers.set(`suspect ${node}`, suspicion * period, () => learn({ ...news, status: 'dead' }));
    if (settings.batchesGossip) untold.set(node, 3 * Math.ceil(Math.log2(nodes.length)));
    else for (const peer of peers) send(peer, { says: 'state', asker: self, target: peer }, [...members.values()]);
  };

  /** The dead have their turn too: so two sides of a partition find each other again. */
  const probeNext = (turn: number): void => {
    if (silent !== undefined) learn({ ...known(silent), status: 'suspect' });
    const target = peers[turn % peers.length] as NodeId;
    const probe = { says: 'probe', asker: self, target } as const;
    silent = target;
    send(target, probe);
    timers.set('probe through others', period / 3, () => {
      for (const helper of random.shuffle(peers).slice(0, helpers)) send(helper, probe);
    });
    timers.set('probe', period, () => probeNext(turn + 1));
  };

  return {
    start() {
      metrics.set('gossip_members_dead', 0);
      probeNext(0);
    },
    hear(from, { says, asker, target, news }) {
      for (const one of news) learn(one);
      if (says === 'state') return;
      const to = says === 'probe' ? target : asker;
      if (to !== self) send(to, { says, asker, target });
      else if (says === 'probe') send(from, { says: 'ack', asker, target });
      else if (target === silent) {
        silent = undefined;
        timers.cancel('probe through others');
      }
    },
    isDead,
  };
}

const overrides = (news: News, old: News): boolean =>
  (news.incarnation - old.incarnation || statuses.indexOf(news.status) - statuses.indexOf(old.status)) > 0;
