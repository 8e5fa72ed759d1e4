/** What a follower does with a leader's entries (Raft paper, figure 2 and 5.3). */

import type { Append } from '../messages.ts';
import type { Shown } from '../view.ts';
import { endOfTerm, type Move, type Rule, type Surroundings, sentOf, termAt } from './move.ts';

export function following({ demand }: Surroundings): Rule {
  /** How far the log is known to be that of this term's leader. */
  let shared = 0;
  return (move) => {
    const { heard, before, state } = move;
    if (state.term !== before.term) shared = 0;
    if (heard?.type === 'append') append(move, heard);
    for (const { body } of move.sent) {
      if (body.type === 'append-reply' && body.ok)
        demand(body.match <= shared, 'only what this leader has sent is acknowledged to it');
    }
    demand(
      state.applied === state.commit && state.commit <= state.lastIndex,
      'what is committed is in the log, and is applied',
    );
    if (state.terms !== before.terms || state.lastIndex !== before.lastIndex || state.firstIndex !== before.firstIndex)
      demand(isInOrder(state), 'terms rise from the beginning of the log to its end');
  };

  function append(move: Move, { term, prev, prevTerm, entries, commit }: Append): void {
    const { before, state } = move;
    const reply = sentOf(move, 'append-reply');
    const base = before.firstIndex - 1;
    const here = termAt(before, prev);
    if (term < before.term || (prev >= base && here !== prevTerm)) {
      demand(
        reply?.ok === false && move.state.lastIndex === before.lastIndex,
        'entries of an old leader, and those that do not fit, are refused',
      );
      if (term < before.term)
        demand((reply?.round ?? 0) < 0, 'the answer to an earlier term confirms no round of this one');
      if (term < before.term || reply?.ok !== false) return;
      const hint = here === undefined ? before.lastIndex + 1 : Math.min(prev, endOfTerm(before, here - 1) + 1);
      demand(
        reply.hint === hint && reply.hintTerm === (here ?? 0),
        'a refusal names the end of the log, or the beginning of the term in conflict',
      );
      return;
    }
    const end = prev + entries.length;
    shared = Math.max(shared, end);
    const lacks = (log: Shown) =>
      entries.some((entry) => entry.index > base && termAt(log, entry.index) !== entry.term);
    demand(reply?.ok !== false && !lacks(state), 'entries that fit are taken');
    demand(
      state.lastIndex === (lacks(before) ? end : before.lastIndex),
      'the log is cut where entries conflict, and only there',
    );
    demand(
      state.commit === Math.max(before.commit, Math.min(commit, end)),
      'it commits what the leader has, as far as the logs are known to agree',
    );
    if (entries.length === 0) demand(reply !== undefined, 'a heartbeat is answered at once');
    if (reply?.ok) demand(reply.match >= Math.min(end, state.durable), 'what is on the disk is acknowledged');
  }
}

function isInOrder(log: Shown): boolean {
  const { terms, firstIndex, lastIndex, lastTerm, baseTerm } = log;
  return (
    termAt(log, lastIndex) === lastTerm &&
    terms.every(([from, term], place) => {
      const earlier = terms[place - 1];
      return (
        from <= lastIndex &&
        (earlier ? from > earlier[0] && term > earlier[1] : from === firstIndex && term >= baseTerm)
      );
    })
  );
}
