/** What a replica makes of the primary's log, and when it answers reads. */
import { allSent, hasPassed, mayHavePassed, never } from '../../parts/rules.ts';
import type { Answer, Request, Ship } from '../messages.ts';
import type { Shown } from '../replication.ts';
import type { Context, Move, Rule } from './step.ts';
import { epochAt, isFromPrimary } from './step.ts';

export function following({ demand }: Context): Rule {
  return (move) => {
    const { before, state, heard, peer } = move;
    const answer = allSent(move, 'shipped')[0]?.body;
    if (answer?.matches)
      demand(
        answer.has <= state.durable && state.primary === move.sent[0]?.to,
        'only what is durable is acknowledged, to the primary of the epoch',
      );
    if (heard?.type !== 'ship') return;
    const { after, afterEpoch, entries } = heard;
    if (!isFromPrimary(move))
      return demand(answer?.matches === false && state.primary === before.primary, 'a former primary is refused');
    demand(state.primary === peer, 'a replica follows whoever ships in its epoch');
    if (epochAt(before, after) !== afterEpoch) {
      const start = before.starts.find(([, epoch]) => epoch === epochAt(before, after))?.[0] ?? before.length + 1;
      return demand(
        answer?.matches === false && answer.has === start - 1,
        'logs that differ are compared before the epoch in which they do',
      );
    }
    const end = after + entries.length;
    const isIn = (log: Shown): boolean =>
      entries.every(({ epoch }, place) => epochAt(log, after + place + 1) === epoch);
    demand(
      isIn(state) && state.length === (isIn(before) ? before.length : end),
      'new entries end the log, and known ones change nothing',
    );
    if (isIn(before)) demand(answer?.has === Math.min(end, state.durable), 'known entries are answered at once');
    const told = Math.min(end, heard.visible);
    demand(
      state.visible >= told && state.visible <= Math.max(told, before.visible),
      'a replica shows as much as it is told',
    );
    if (state.visible > told)
      demand(epochAt(state, state.visible) === epochAt(before, state.visible), 'what was cut off is shown no longer');
  };
}

export function reading({ demand, settings: { mode }, lease }: Context): Rule {
  let life: number | undefined;
  let fresh = never;
  /** Of the entries that this process was sent, by position and epoch. */
  const keys = new Map<string, string | null>();

  return (move) => {
    const { state, heard, cause } = move;
    life ??= allSent(move, 'shipped')[0]?.body.said.life;
    if (heard?.type === 'ship' && isFromPrimary(move) && epochAt(move.before, heard.after) === heard.afterEpoch)
      learn(heard, state);
    if (cause.kind === 'request' && state.role !== 'primary') answers(move, cause.body as Request);
  };

  function learn({ after, entries, heard, visible }: Ship, state: Shown): void {
    for (const [place, { epoch, command }] of entries.entries())
      keys.set(`${after + place + 1} ${epoch}`, command?.key ?? null);
    if (heard !== null && heard.life === life && state.visible >= visible && heard.at > fresh.to)
      fresh = { from: heard.at, to: heard.at };
  }

  function answers(move: Move, request: Request): void {
    const { state } = move;
    const answer = move.answers[0]?.body as Answer | undefined;
    if (!answer?.ok)
      demand(
        answer !== undefined && 'primary' in answer && answer.primary === state.primary,
        'a replica that refuses names the primary',
      );
    if (request.action !== 'read') return;
    const hidden = Array.from({ length: mode === 'sync' ? state.length - state.visible : 0 }, (_, place) =>
      keys.get(`${state.length - place} ${epochAt(state, state.length - place)}`),
    );
    const lacks = hidden.includes(request.key) || (mode === 'semi-sync' && request.seen > state.visible);
    if (answer?.ok) demand(!lacks && !hasPassed(lease, fresh, move), 'a replica that is behind answers no read');
    else
      demand(
        lacks || hidden.includes(undefined) || mayHavePassed(lease, fresh, move),
        'a replica that keeps up answers reads',
      );
  }
}
