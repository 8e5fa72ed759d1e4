/** Rules for a follower that receives AppendEntries (Raft paper, figure 2 and 5.3). */

import type { Append } from '../messages.ts';
import type { ReplicaState } from '../view.ts';
import { endOfTerm, findSent, type RaftContext, type RaftStep, type Rule, termAt } from './step.ts';

export function appendEntriesRule({ demand }: RaftContext): Rule {
  /** The highest index known to match the current leader's log. */
  let shared = 0;
  return (step) => {
    const { received, before, state } = step;
    if (state.term !== before.term) shared = 0;
    if (received?.type === 'append') append(step, received);
    for (const { body } of step.sent) {
      if (body.type === 'append-reply' && body.ok)
        demand(body.match <= shared, 'a follower acknowledges only entries that the current leader sent');
    }
    demand(
      state.applied === state.commit && state.commit <= state.lastIndex,
      'committed entries are in the log and applied',
    );
    if (state.terms !== before.terms || state.lastIndex !== before.lastIndex || state.firstIndex !== before.firstIndex)
      demand(isInOrder(state), 'terms increase along the log');
  };

  function append(step: RaftStep, { term, prev, prevTerm, entries, commit }: Append): void {
    const { before, state } = step;
    const reply = findSent(step, 'append-reply');
    const base = before.firstIndex - 1;
    const here = termAt(before, prev);
    if (term < before.term || (prev >= base && here !== prevTerm)) {
      demand(
        reply?.ok === false && step.state.lastIndex === before.lastIndex,
        'entries from a stale leader and entries that do not match the log are rejected',
      );
      if (term < before.term)
        demand((reply?.round ?? 0) < 0, 'a reply to an earlier term confirms no round of the current term');
      if (term < before.term || reply?.ok !== false) return;
      const hint = here === undefined ? before.lastIndex + 1 : Math.min(prev, endOfTerm(before, here - 1) + 1);
      demand(
        reply.hint === hint && reply.hintTerm === (here ?? 0),
        'a rejection points to the end of the log or the start of the conflicting term',
      );
      return;
    }
    const end = prev + entries.length;
    shared = Math.max(shared, end);
    const lacks = (log: ReplicaState) =>
      entries.some((entry) => entry.index > base && termAt(log, entry.index) !== entry.term);
    demand(reply?.ok !== false && !lacks(state), 'entries that match the log are appended');
    demand(
      state.lastIndex === (lacks(before) ? end : before.lastIndex),
      'the log is truncated only at a conflicting entry',
    );
    demand(
      state.commit === Math.max(before.commit, Math.min(commit, end)),
      "a follower commits up to the leader's commit index, as far as the logs are known to match",
    );
    if (entries.length === 0) demand(reply !== undefined, 'a heartbeat is answered immediately');
    if (reply?.ok) demand(reply.match >= Math.min(end, state.durable), 'durable entries are acknowledged');
  }
}

function isInOrder(log: ReplicaState): boolean {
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
