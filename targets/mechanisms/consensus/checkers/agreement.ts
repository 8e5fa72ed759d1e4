/** State derived from the log is identical on all replicas, whether it came from replication, disk or a snapshot. */

import type { Answer } from '../messages.ts';
import { type RaftContext, type Rule, termAt } from './step.ts';

interface Configuration {
  readonly index: number;
  readonly term: number | undefined;
  readonly members: string;
  isCommitted: boolean;
}

/** One instance is shared by all replicas. */
export function agreementRule({ settings, demand }: RaftContext): Rule {
  const configurations: Configuration[] = [];
  const sessions: number[] = [];
  return ({ before, state }) => {
    const { applied, commit, firstIndex, membersIndex } = state;
    sessions[applied] ??= state.sessions;
    demand(
      sessions[applied] === state.sessions && state.sessions <= settings.sessionLimit,
      'replicas with the same applied index have the same number of sessions, within the limit',
    );
    if (membersIndex === 0 && configurations.length === 0) return;
    if (
      state !== before &&
      commit === before.commit &&
      state.lastIndex === before.lastIndex &&
      state.lastTerm === before.lastTerm
    )
      return;
    const held = configurations.filter((entry) =>
      entry.index < firstIndex ? entry.isCommitted : termAt(state, entry.index) === entry.term,
    );
    for (const entry of held) entry.isCommitted ||= entry.index <= commit;
    const members = state.members.join();
    const known = held.find(({ index }) => index === membersIndex);
    demand(
      membersIndex <= state.lastIndex &&
        held.every(({ index }) => index <= membersIndex) &&
        (known?.members ?? members) === members,
      'the membership is the latest configuration in the log',
    );
    if (known === undefined && membersIndex >= firstIndex)
      configurations.push({ index: membersIndex, term: termAt(state, membersIndex), members, isCommitted: false });
  };
}

/** A replica that is not the leader holds no pending requests and acknowledges none. */
export function redirectRule({ demand }: RaftContext): Rule {
  let open = 0;
  return ({ cause, answers, sent, before, state }) => {
    open += Number(cause.kind === 'request') - answers.length;
    if (state.role === 'leader') return;
    if (before.role !== 'leader')
      demand(!sent.some(({ body }) => body.type === 'append'), 'only a leader sends entries');
    demand(open === 0, 'a non-leader has no pending requests');
    // A leader that removes itself commits that change before it steps down.
    if (state.commit > before.commit && before.role === 'leader' && state.term === before.term) return;
    for (const { body } of answers) demand((body as Answer).ok === false, 'a non-leader acknowledges no request');
  };
}
