/** When a node stands, whom it votes for, and when it has won. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { allSent, goTo, hasPassed, mayHavePassed, never, timerOf } from '../../parts/rules.ts';
import type { Message, Stand } from '../messages.ts';
import type { Context, Move, Rule } from './step.ts';
import { epochAt, hasWon, isFromPrimary } from './step.ts';

export function electing({ demand, others, majority, lease }: Context): Rule {
  let lastHeard = never;
  let campaign: { readonly stand: Stand; readonly votes: Set<NodeId> } | undefined;

  return (move) => {
    const { before, state, heard, timer } = move;
    if (before === state || isFromPrimary(move)) lastHeard = move;
    if (before === state || timer === 'election') stands(move);
    for (const { body } of allSent(move, 'stand')) campaign = { stand: body, votes: new Set() };
    const won = counted(move);
    demand(hasWon(move) === (won?.trial === false), 'a node leads just when a majority has voted for it');
    const epoch = heard?.type === 'stand' ? votes(move, heard) : (won?.epoch ?? epochOf(heard));
    if (before.role !== 'joining')
      demand(state.epoch === Math.max(before.epoch, epoch), 'the epoch rises with a vote, or with news of a later one');
    if (won !== undefined || state.epoch > before.epoch || isFromPrimary(move)) campaign = undefined;
  };

  function stands(move: Move): void {
    const next = timerOf(move, 'election') ?? 0;
    demand(next >= 0.3 * lease && next <= 0.8 * lease, 'a node looks for its primary once or twice in a lease');
    const asked = allSent(move, 'stand');
    const may = move.before.role === 'replica';
    if (asked.length === 0)
      demand(!may || !hasPassed(1.15 * lease, lastHeard, move), 'a replica that misses the primary stands');
    else
      demand(
        may && mayHavePassed(1.15 * lease, lastHeard, move) && goTo(asked, others),
        'only a replica that misses the primary stands',
      );
    demand(
      asked.every(({ body }) => body.trial && body.epoch === move.state.epoch + 1),
      'a trial for the next epoch comes first',
    );
  }

  /** The campaign that this step has won. */
  function counted({ heard, peer }: Move): Stand | undefined {
    if (heard?.type !== 'vote' || !heard.granted) return undefined;
    if (campaign?.stand.trial !== heard.trial || campaign.stand.epoch !== heard.epoch) return undefined;
    return campaign.votes.add(peer).size + 1 >= majority ? campaign.stand : undefined;
  }

  /** The epoch that the vote binds it to. */
  function votes(move: Move, { trial, epoch, length, lastEpoch }: Stand): number {
    const { before } = move;
    const [answer] = allSent(move, 'vote');
    const hasAll = (lastEpoch - epochAt(before, before.length) || length - before.length) >= 0;
    const deserves = before.role === 'replica' && epoch > before.epoch && hasAll;
    if (answer?.body.granted === false) {
      demand(!deserves || !hasPassed(lease, lastHeard, move), 'a vote is refused only for a reason');
      return 0;
    }
    demand(
      deserves && mayHavePassed(lease, lastHeard, move),
      'a vote is for a later epoch and a whole log, after the lease',
    );
    demand(trial === (answer !== undefined), 'a trial is answered at once, and a vote is not');
    if (!trial) lastHeard = move;
    return trial ? 0 : epoch;
  }
}

const epochOf = (heard: Message | undefined): number =>
  heard?.type === 'ship' || heard?.type === 'shipped' || (heard?.type === 'vote' && !heard.granted) ? heard.epoch : 0;
