/** What a primary ships, shows and answers, and for how long it leads. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { allSent, hasPassed, type Moment, mayHavePassed, never, timerOf } from '../../parts/rules.ts';
import type { Ship, Shipped } from '../messages.ts';
import type { Shown } from '../replication.ts';
import { answering } from './answering.ts';
import type { Context, Move, Rule } from './step.ts';
import { hasWon } from './step.ts';

/** What the primary can know of a replica. */
interface Known {
  has: number;
  sent: number;
  heard: Moment;
  reads: Moment;
  life?: number;
  said: Ship['heard'];
}

export function leading(context: Context): Rule {
  let stood = never;
  const voters = new Set<NodeId>();
  let reign: Rule | undefined;
  return (move) => {
    const { heard, state, peer } = move;
    if (allSent(move, 'stand').length > 0) {
      stood = move;
      voters.clear();
    }
    if (heard?.type === 'vote' && heard.granted && !heard.trial && heard.epoch === state.epoch) voters.add(peer);
    if (hasWon(move)) {
      const known = (node: NodeId): Known => ({
        has: 0,
        sent: move.before.length,
        heard: voters.has(node) ? stood : never,
        reads: move,
        said: null,
      });
      reign = ofReign(context, new Map(context.others.map((node) => [node, known(node)])), state.length);
    }
    if (reign === undefined) context.demand(allSent(move, 'ship').length === 0, 'only a primary ships');
    reign?.(move);
    if (state.role !== 'primary') reign = undefined;
  };
}

function ofReign(context: Context, replicas: ReadonlyMap<NodeId, Known>, first: number): Rule {
  const { demand, settings, majority, lease } = context;
  const all = [...replicas.values()];
  const isHeard = (passed: typeof hasPassed, now: Moment): boolean =>
    all.filter(({ heard }) => !passed(0.95 * lease, heard, now)).length + 1 >= majority;
  const answers = answering(context, first);

  return (move) => {
    const { before, state, heard, cause } = move;
    const isBeat = hasWon(move) || move.timer === 'heartbeat';
    const leads = { maybe: isHeard(hasPassed, move), surely: isHeard(mayHavePassed, move) };
    const isTold = cause.kind === 'command' && field(cause.body, 'follow') === true;
    answers(move, leads);
    if (state.role !== 'primary')
      return demand(
        state.epoch > before.epoch || isTold || (isBeat && !leads.surely),
        'a primary resigns only for a reason',
      );
    demand(state.epoch === before.epoch && !isTold, 'a primary resigns when its epoch is over, or it is told to');
    if (isBeat)
      demand(
        leads.maybe && timerOf(move, 'heartbeat') === settings.heartbeatMs * 1e6,
        'a primary beats while a majority hears it',
      );
    const answer = heard?.type === 'shipped' && learn(move, heard) ? heard : undefined;
    shows(move, isBeat || answer?.matches === true || state.durable > before.durable);
    for (const [node, known] of replicas) ships(move, node, known, isBeat, node === move.peer ? answer : undefined);
  };

  /** Whether the answer counts. */
  function learn(move: Move, { epoch, said, sentAt, matches, has }: Shipped): boolean {
    const known = replicas.get(move.peer) as Known;
    if (epoch !== move.state.epoch || (known.life !== said.life && sentAt < known.heard.from)) return false;
    if (known.life !== said.life) Object.assign(known, { life: said.life, has: 0 });
    if (sentAt > known.heard.from) known.heard = { from: sentAt, to: sentAt };
    if (matches) known.has = Math.max(known.has, has);
    else known.sent = has;
    if (matches && (settings.mode !== 'sync' || known.has >= move.before.visible))
      Object.assign(known, { said, reads: move });
    return true;
  }

  function committed({ durable }: Shown): number {
    const position = [durable, ...all.map(({ has }) => has)].sort((a, b) => b - a)[majority - 1] as number;
    return position >= first ? position : 0;
  }

  function shows(move: Move, isDue: boolean): void {
    const { before, state } = move;
    const limit = (passed: typeof hasPassed): number => {
      const readers = all.filter(({ reads }) => settings.mode === 'sync' && !passed(1.05 * lease, reads, move));
      return Math.max(
        before.visible,
        settings.mode === 'async' ? state.durable : Math.min(committed(state), ...readers.map(({ has }) => has)),
      );
    };
    demand(state.visible <= limit(mayHavePassed), 'a write is shown only when as many have it as the mode asks for');
    demand(state.visible >= (isDue ? limit(hasPassed) : before.visible), 'a write is shown as soon as it may be');
  }

  function ships(move: Move, node: NodeId, known: Known, isBeat: boolean, answer: Shipped | undefined): void {
    const { before, state } = move;
    const sent = allSent(move, 'ship').filter(({ to }) => to === node);
    const reasons = [
      isBeat,
      state.length > before.length,
      answer !== undefined && (!answer.matches || known.sent < state.length),
    ];
    if (known.sent <= before.length)
      demand(
        sent.length === reasons.filter(Boolean).length,
        'a primary ships at a heartbeat, a write, and to a replica that lacks something',
      );
    for (const { body } of sent) {
      demand(
        body.after === known.sent && body.entries.length <= settings.batchEntries,
        'each batch goes on where the last has ended',
      );
      demand(body.heard?.at === known.said?.at, 'a replica is told when it last had enough to answer reads');
      demand(
        settings.mode === 'async'
          ? body.visible === committed(state)
          : body.visible >= before.visible && body.visible <= state.visible,
        'replicas may show what no failover takes back',
      );
      known.sent += body.entries.length;
    }
  }
}
