/** Which commands a leader takes, and how it hands over (Raft thesis 6.3 and 3.10). */

import type { Cause } from '../../../../harness/core/model/rules.ts';
import type { NodeId } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { hasPassed, type Moment, mayHavePassed } from '../../parts/rules.ts';
import type { Answer, Command } from '../messages.ts';
import type { Reign } from './followers.ts';
import type { Move, Rule, Surroundings } from './move.ts';

export function proposing({ settings, demand }: Surroundings, reign: Reign): Rule {
  const { electionTimeout, maxPending, sessionLimit } = settings;
  const pending = new Map<Cause, { readonly index: number; readonly command: Command }>();
  /** Of each session: the last command that was answered here. */
  const answered = new Map<string, number>();
  /** `isSure`: it cannot have been given up yet. */
  let transfer: { readonly to: NodeId; readonly since: Moment; isTold: boolean; isSure: boolean } | undefined;
  return (move) => {
    const { cause, state } = move;
    if (state.role !== 'leader') return;
    handOver(move);
    if (cause.kind === 'request' && field(cause.body, 'session') !== null) propose(move, cause.body as Command);
    for (const { request, body } of move.answers) {
      const proposal = pending.get(request);
      if (proposal === undefined) continue;
      pending.delete(request);
      const { index, command } = proposal;
      demand(index <= state.commit, 'a command is answered when it is committed');
      const answer = body as Answer;
      if (answer.ok) answered.set(command.session, command.seq);
      else if (answer.error === 'expired-session')
        demand(state.sessions === sessionLimit, 'sessions expire only where there are too many');
    }
    const [oldest] = pending.values();
    demand(oldest === undefined || oldest.index > state.commit, 'a command is answered when it is committed');
  };

  function propose({ cause, before, state, answers }: Move, command: Command): void {
    const answer = answers[0]?.body as Answer | undefined;
    const error = answer?.ok === false ? answer.error : undefined;
    if (answer === undefined) pending.set(cause, { index: state.lastIndex, command });
    demand(
      state.lastIndex === before.lastIndex + Number(answer === undefined),
      'a command is answered or put into the log',
    );
    if (transfer !== undefined) {
      if (transfer.isSure)
        demand(
          field(answer ?? null, 'leader') === transfer.to,
          'a leader that hands over sends commands on to its successor',
        );
      return;
    }
    demand(error !== 'not-leader', 'a leader takes commands');
    const last = before.sessions < sessionLimit ? (answered.get(command.session) ?? 0) : 0;
    if (last === command.seq)
      demand(answer !== undefined && error !== 'overloaded', 'a command that comes again is answered from its session');
    if (last > command.seq) demand(error === 'stale-session', 'a command that its session has left behind is refused');
    if (answer === undefined || error === 'overloaded')
      demand(
        (error === 'overloaded') === before.pending >= maxPending,
        'commands are refused just when too many are under way',
      );
  }

  function handOver(move: Move): void {
    const { cause, before, node } = move;
    const matchOf = (peer: NodeId): number => reign.followers.get(peer)?.match ?? 0;
    const isAsked = cause.kind === 'command' && field(cause.body, 'handOver') === true;
    if (isAsked) {
      const [to] = before.members.filter((member) => member !== node).sort((a, b) => matchOf(b) - matchOf(a));
      if (to !== undefined) transfer = { to, since: move, isTold: false, isSure: true };
    } else if (transfer !== undefined && move.timer === 'heartbeat') {
      transfer.isSure = !mayHavePassed(electionTimeout, transfer.since, move);
      if (hasPassed(electionTimeout, transfer.since, move)) transfer = undefined;
    }
    const told = move.sent.find(({ body }) => body.type === 'take-over')?.to;
    const due = transfer?.isTold === false && matchOf(transfer.to) === before.lastIndex ? transfer.to : undefined;
    const isNews = isAsked || reign.answered !== undefined;
    if (told !== undefined || (isNews && transfer?.isSure && before.membersSettled))
      demand(told === due, 'the follower with most of the log is told to take over, once, when it has all');
    if (told === undefined || transfer === undefined) return;
    transfer.isTold = true;
    reign.hasHandedOver = true;
  }
}
