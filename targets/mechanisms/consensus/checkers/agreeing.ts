/** What follows from the log is the same on all replicas, however they came by it: entry by entry, from their disk or from a snapshot. */

import type { Answer } from '../messages.ts';
import { type Rule, type Surroundings, termAt } from './move.ts';

interface Configuration {
  readonly index: number;
  readonly term: number | undefined;
  readonly members: string;
  isCommitted: boolean;
}

/** One for the whole run. */
export function agreeing({ settings, demand }: Surroundings): Rule {
  const configurations: Configuration[] = [];
  const sessions: number[] = [];
  return ({ before, state }) => {
    const { applied, commit, firstIndex, membersIndex } = state;
    sessions[applied] ??= state.sessions;
    demand(
      sessions[applied] === state.sessions && state.sessions <= settings.sessionLimit,
      'who has applied as much remembers as many sessions, within the limit',
    );
    if (membersIndex === 0 && configurations.length === 0) return;
    if (
      state !== before &&
      commit === before.commit &&
      state.lastIndex === before.lastIndex &&
      state.lastTerm === before.lastTerm
    )
      return;
    const held = configurations.filter((one) =>
      one.index < firstIndex ? one.isCommitted : termAt(state, one.index) === one.term,
    );
    for (const one of held) one.isCommitted ||= one.index <= commit;
    const members = state.members.join();
    const known = held.find(({ index }) => index === membersIndex);
    demand(
      membersIndex <= state.lastIndex &&
        held.every(({ index }) => index <= membersIndex) &&
        (known?.members ?? members) === members,
      'the members are those that the log names last',
    );
    if (known === undefined && membersIndex >= firstIndex)
      configurations.push({ index: membersIndex, term: termAt(state, membersIndex), members, isCommitted: false });
  };
}

/** Nobody waits for a replica that does not lead, and it claims nothing. */
export function redirecting({ demand }: Surroundings): Rule {
  let open = 0;
  return ({ cause, answers, sent, before, state }) => {
    open += Number(cause.kind === 'request') - answers.length;
    if (state.role === 'leader') return;
    if (before.role !== 'leader')
      demand(!sent.some(({ body }) => body.type === 'append'), 'only a leader sends entries');
    demand(open === 0, 'who does not lead keeps nobody waiting');
    // A leader that leaves commits that first.
    if (state.commit > before.commit && before.role === 'leader' && state.term === before.term) return;
    for (const { body } of answers) demand((body as Answer).ok === false, 'who does not lead acknowledges nothing');
  };
}
