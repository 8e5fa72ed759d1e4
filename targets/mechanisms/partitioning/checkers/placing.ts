/** Which slots the placement moves and when, whom it tells, and the moments that it gives. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { numberField } from '../../parts/fields.ts';
import { allSent, appendsOf, goTo, timerOf } from '../../parts/rules.ts';
import type { GossipMessage } from '../gossip.ts';
import type { Message, Owner } from '../messages.ts';
import type { Context, Move, Rule } from './step.ts';
import { onRing } from './step.ts';

interface Shown {
  readonly inUse: number;
  readonly moving: number;
  readonly isolated: { readonly slot: number; readonly shard: NodeId } | null;
}

export function placing(
  { demand, settings, shards, routers, owners, taken }: Context,
  moments: { last: number },
): Rule<Shown> {
  let table: readonly Owner[] = [];
  /** The step that has written each record whose sync is under way. */
  const underway: Move<Shown>[] = [];
  const hotSlots = new Map<NodeId, number[]>();
  const rings = new Map<string, NodeId[]>();
  let sinceReserved = 0;
  const balances = (move: Move<Shown>): boolean => timerOf(move, 'balance') !== undefined;

  return (move) => {
    const { cause, heard, state } = move;
    if (cause.kind === 'start' || move.timer === 'resize')
      demand((timerOf(move, 'resize') ?? 0) === settings.resizeEveryMs * 1e6, 'shards come and go as the settings say');
    const written = cause.kind === 'sync' ? underway.shift() : undefined;
    if (table.length === 0 && !balances(move))
      return demand(
        move.sent.every(({ body }) => body.kind === 'gossip'),
        'nothing is told before the journal is open',
      );
    const askers = heard?.kind === 'where' ? [move.peer] : [];
    demand(
      goTo(allSent(move, 'table'), table.length === 0 || written?.heard?.kind === 'taken' ? routers : askers),
      'routers get the table when it changes, or they ask',
    );
    demand(state.moving <= settings.concurrentMoves, 'no more moves at once than may');
    for (const { to, body } of move.sent) tells(to, body);
    if (written !== undefined) applies(move, written);
    demand(appendsOf(move) === recordsOf(move), 'each decision is written, and nothing else');
    for (let left = appendsOf(move); left > 0; left--) underway.push(move);
  };

  function wanted({ inUse, isolated }: Shown): readonly NodeId[] {
    const others = shards.slice(0, inUse).filter((shard) => shard !== isolated?.shard);
    const ring = rings.get(String(others)) ?? onRing(others, settings);
    rings.set(String(others), ring);
    return isolated !== null && others.length < inUse ? ring.with(isolated.slot, isolated.shard) : ring;
  }

  function tells(to: NodeId, body: Message | GossipMessage): void {
    if (body.kind === 'table') {
      table = body.owners;
      demand(
        table.length === settings.slots &&
          table.every(({ shard, epoch }, slot) => owners[slot]?.[epoch] === shard && epoch <= (taken[slot] ?? 0)),
        'the table names shards that have their slots',
      );
    } else if (body.kind === 'give') {
      const all = owners[body.slot] ?? [];
      all[body.epoch] ??= body.to;
      demand(all[body.epoch] === body.to && all[body.epoch - 1] === to, 'each epoch of a slot has one owner');
    } else if (body.kind === 'answer') {
      const moment = numberField(body.body, 'value', 0);
      demand(moment > moments.last, 'each moment is later than all before');
      moments.last = moment;
      sinceReserved++;
    }
  }

  function applies(move: Move<Shown>, written: Move<Shown>): void {
    const { state } = move;
    const give = allSent(move, 'give')[0]?.body;
    if (balances(written))
      demand(
        give !== undefined && wanted(written.state)[give.slot] === give.to,
        'a slot moves to its place on the ring',
      );
    if (written.timer === 'resize')
      demand(state.inUse + written.state.inUse === 2 * shards.length - 1, 'the last shard joins and leaves by turns');
    if (written.heard?.kind === 'load')
      demand(state.isolated?.slot === written.heard.hottest, 'a hot slot is isolated');
    if (written.heard?.kind === 'taken')
      demand(allSent(move, 'forget').length === 1, 'the former owner may forget a slot that has moved');
    if (written.heard?.kind === 'moment') sinceReserved = 1;
  }

  function recordsOf(move: Move<Shown>): number {
    const { heard, state, peer } = move;
    if (balances(move)) {
      demand(
        allSent(move, 'give').length === state.moving && timerOf(move, 'balance') === settings.moveEveryMs * 1e6,
        'moves are repeated until they are done',
      );
      const waiting = wanted(state).filter((shard, slot) => table[slot]?.shard !== shard && !isMoving(slot));
      return underway.some(balances) ? 0 : Math.min(waiting.length, settings.concurrentMoves - state.moving);
    }
    if (heard?.kind === 'taken') return Number(heard.epoch > (table[heard.slot]?.epoch ?? 0));
    if (heard?.kind === 'moment') return sinceReserved > 0 && sinceReserved < 500 ? 0 : 1 - move.sent.length;
    if (heard?.kind !== 'load') return Number(move.timer === 'resize');
    const last =
      heard.busy >= 0.8 && heard.share >= 0.5 ? [...(hotSlots.get(peer) ?? []), heard.hottest].slice(-3) : [];
    hotSlots.set(peer, last);
    return Number(last.filter((slot) => slot === heard.hottest).length === 3 && state.isolated?.slot !== heard.hottest);
  }

  function isMoving(slot: number): boolean {
    return (owners[slot]?.length ?? 0) - 1 > (table[slot]?.epoch ?? 0);
  }
}
