/** The ways back to the state before a recorded request. */

import { restartApplication } from '../../service/changes/restart.ts';
import type { RewindOptions } from '../../service/changes/rewind.ts';
import { answerIn, replayOf } from './client.ts';
import type { Recorded } from './model.ts';
import { type RecordedRunner, recordedInstance } from './runner.ts';
import { loginsFor, renamed, sessionsAt } from './sessions.ts';

export interface Way {
  /** `renamed` tokens get new values in the rows, and `renewed` ones come from a new login. */
  readonly sessions: 'recorded' | 'renamed' | 'renewed';
  readonly restarts: boolean;
  /** Some of the recorded writes may be those of a job that ran in the same process meanwhile. */
  readonly omitsJobs?: true;
  readonly name: string;
}

/** The cheapest first. */
export const ways: readonly Way[] = [
  { sessions: 'recorded', restarts: false, name: 'a rewind' },
  { sessions: 'renamed', restarts: false, name: 'a rewind with other session tokens' },
  { sessions: 'renewed', restarts: false, name: 'a new login' },
  { sessions: 'recorded', restarts: false, omitsJobs: true, name: 'a rewind, without the writes of jobs' },
  { sessions: 'recorded', restarts: true, name: 'a restart' },
  { sessions: 'renewed', restarts: true, name: 'a restart and a new login' },
];

export function appliesTo({ sessions, omitsJobs }: Way, flows: RecordedRunner, request: Recorded): boolean {
  if (omitsJobs) return request.mayHaveJobs && request.writes.length > 1;
  if (sessions === 'renamed') return sessionsAt(flows, request).length > 0;
  return sessions === 'recorded' || loginsFor(flows, request).length > 0;
}

/** @throws NotRewound */
export async function goBack(
  flows: RecordedRunner,
  request: Recorded,
  { sessions, restarts }: Way,
  counters: RewindOptions['counters'] = 'marked',
): Promise<void> {
  const { observer, executor, connection } = flows;
  const replay = replayOf(connection);
  function rewindTo({ mark }: Recorded, how: RewindOptions['counters'] = 'marked'): Promise<void> {
    const texts = [...replay.sessions].filter(([given, value]) => given.nouns === undefined && given.value !== value);
    return observer.rewind(mark, {
      counters: how,
      renames: new Map(texts.map(([given, value]) => [given.value, value])),
    });
  }

  replay.sessions = sessions === 'renamed' ? renamed(sessionsAt(flows, request)) : new Map();
  for (const token of replay.sessions.values()) connection.stack?.learnSecret(token);
  if (restarts) {
    executor.progress(['wait', 'restarting the application']);
    await restartApplication(executor.controls, () => rewindTo(request, counters));
    flows.restartedAt = executor.now();
  }
  for (const login of sessions === 'renewed' ? loginsFor(flows, request) : []) {
    await rewindTo(login);
    const { completion } = await flows.perform(recordedInstance, login.step);
    for (const [given, value] of answerIn(connection, completion.output)?.values ?? [])
      replay.sessions.set(given, value);
  }
  // Also after a restart, because a start-up script may seed the database.
  await rewindTo(request, counters);
}
