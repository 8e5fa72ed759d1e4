/** The rules of SWIM: whom a node probes, what it passes on, and what it tells of the members. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { allSent, areAlike, timerOf } from '../../parts/rules.ts';
import type { GossipMessage } from '../gossip.ts';
import { helpers } from '../gossip.ts';
import type { Context, Move, Rule } from './step.ts';

type News = GossipMessage['news'][number];

/** Of two pieces of news about one node the higher counts. */
const rankOf = ({ incarnation, status }: News): number =>
  3 * incarnation + ['alive', 'suspect', 'dead'].indexOf(status);

export function gossiping(
  { demand, settings, nodes }: Context,
  self: NodeId,
): { readonly rule: Rule; isDead(node: NodeId): boolean } {
  const period = settings.gossipEveryMs * 1e6;
  const ranks = new Map<NodeId, number>();
  const suspected = new Map<string, readonly [NodeId, number]>();
  /** How often the last news of each was told. */
  const told = new Map<NodeId, number>();
  const probed: NodeId[] = [];
  let silent: NodeId | undefined;
  const known = (node: NodeId): number => ranks.get(node) ?? 0;
  const incarnationOf = (rank: number): number => rank - (rank % 3);
  return { rule, isDead: (node) => known(node) % 3 === 2 };

  function rule(move: Move): void {
    const { heard, timer = '', cause } = move;
    const sent = allSent(move, 'gossip');
    if (period === 0) return;
    const suspect = suspected.get(timer);
    if (suspect !== undefined) learn(move, suspect[0], suspect[1] + 1);
    if (cause.kind === 'start' || timer === 'probe') probes(move, sent[0]?.to ?? self);
    else if (heard?.kind === 'gossip') hears(move, heard);
    else if (timer === 'probe through others')
      demand(
        sent.length === helpers && sent.every(({ body }) => body.target === silent),
        'a silent node is probed through others',
      );
    for (const { to, body } of sent) tells(to, body.news);
  }

  function learn(move: Move, node: NodeId, rank: number): void {
    if (rank <= known(node)) return;
    ranks.set(node, node === self ? incarnationOf(rank) + 3 : rank);
    told.set(node, 0);
    if (known(node) % 3 !== 1) return;
    suspected.set(`suspect ${node}`, [node, rank]);
    demand(timerOf(move, `suspect ${node}`) === 5 * period, 'a suspect has five periods to object');
  }

  function probes(move: Move, target: NodeId): void {
    if (silent !== undefined) learn(move, silent, incarnationOf(known(silent)) + 1);
    demand(target !== self && !probed.slice(2 - nodes.length).includes(target), 'the others are probed in turn');
    demand(
      timerOf(move, 'probe') === period && timerOf(move, 'probe through others') === period / 3,
      'a probe takes one period',
    );
    probed.push(target);
    silent = target;
  }

  function hears(move: Move, { says, asker, target, news }: GossipMessage): void {
    for (const one of news) learn(move, one.node, rankOf(one));
    const to = says === 'probe' ? target : asker;
    const answer = says === 'probe' ? [[move.peer, 'ack']] : [];
    demand(
      areAlike(
        allSent(move, 'gossip').map((one) => [one.to, one.body.says]),
        to === self ? answer : [[to, says]],
      ),
      'a probe is answered or passed on, and so is its answer',
    );
    if (says === 'ack' && to === self && target === silent) silent = undefined;
  }

  function tells(to: NodeId, news: readonly News[]): void {
    const [own, its, ...more] = news.map(({ node }) => node);
    demand(
      own === self && its === to && news.every((one) => rankOf(one) === known(one.node)),
      'a node tells the newest that it knows',
    );
    const due = [...told.values()]
      .filter((times) => times < 3 * Math.ceil(Math.log2(nodes.length)))
      .sort((a, b) => a - b);
    demand(
      areAlike(
        more.map((node) => told.get(node)),
        due.slice(0, 6),
      ),
      'news is told a few times, the least told first',
    );
    for (const node of more) told.set(node, (told.get(node) ?? 0) + 1);
  }
}
