/** Rules for client sessions (Raft thesis 6.3). */
import { field } from '../../parts/fields.ts';
import type { Answer, Command } from '../messages.ts';
import type { RaftContext, Rule } from './step.ts';

interface Session {
  /** The highest sequence number that any replica has received, and that replica's commit index at the time. */
  seq: number;
  askedAt: number;
  /** A command of this session was applied after this index. */
  usedAfter: number;
}

/** One instance is shared by all replicas. */
export function sessionRule({ settings, demand }: RaftContext): Rule {
  const sessions = new Map<string, Session>();
  return ({ cause, answers, state }) => {
    if (cause.kind === 'request' && field(cause.body, 'session') !== null) {
      const { session, seq } = cause.body as Command;
      const { seq: highest = 0, usedAfter = Number.NEGATIVE_INFINITY } = sessions.get(session) ?? {};
      if (seq > highest) sessions.set(session, { seq, askedAt: state.commit, usedAfter });
    }
    for (const { request, body } of answers) {
      const [command, answer] = [request.body as Command, body as Answer];
      demand(answer.ok ? 'value' in answer : 'error' in answer, 'an answer has a value or an error');
      const session = sessions.get(command.session);
      if (session === undefined || session.seq !== command.seq) continue;
      if (answer.ok) session.usedAfter = session.askedAt;
      else if (answer.error === 'expired-session')
        demand(
          answer.index > session.usedAfter + settings.sessionLimit || session.usedAfter === session.askedAt,
          'the least recently used session expires first',
        );
      else demand(answer.error !== 'stale-session', 'the newest command of a session is never stale');
    }
  };
}
