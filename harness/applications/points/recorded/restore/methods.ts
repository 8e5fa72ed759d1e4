/** The methods that restore the state before a recorded request: a rewind, with a new login or a restart if needed. */

import { restartApplication } from '#harness/applications/changes/restart';
import type { Mark, RewindOptions } from '#harness/applications/changes/rewind';
import type { Operation } from '#harness/core/model/types';
import type { Instance } from '../../execute/flows.ts';
import { answerIn, replayOf } from '../client.ts';
import type { GivenValue, Recorded } from '../model.ts';
import { type RecordedRunner, recordedInstance } from '../runner.ts';
import { loginsFor, renamed, sessionsAt } from './sessions.ts';

export interface RestoreMethod {
  /** `renamed` tokens get new values in the rows, and `renewed` ones come from a new login. */
  readonly sessions: 'recorded' | 'renamed' | 'renewed';
  readonly restarts: boolean;
  /** Some of the recorded writes may be those of a job that ran in the same process meanwhile. */
  readonly omitsJobs?: true;
  readonly name: string;
}

/** The cheapest first. */
export const methods: readonly RestoreMethod[] = [
  { sessions: 'recorded', restarts: false, name: 'a rewind' },
  { sessions: 'recorded', restarts: false, omitsJobs: true, name: 'a rewind, without the writes of jobs' },
  { sessions: 'renamed', restarts: false, name: 'a rewind with other session tokens' },
  { sessions: 'renewed', restarts: false, name: 'a new login' },
  { sessions: 'recorded', restarts: true, name: 'a restart' },
  { sessions: 'renewed', restarts: true, name: 'a restart and a new login' },
];

export function appliesTo({ sessions, omitsJobs }: RestoreMethod, flows: RecordedRunner, request: Recorded): boolean {
  if (omitsJobs) return request.mayHaveJobs && request.writes.length > 1;
  if (sessions === 'renamed') return sessionsAt(flows, request).length > 0;
  return sessions === 'recorded' || loginsFor(flows, request).length > 0;
}

/** Restores the stores and the sessions to their state before `request`. @throws NotRewound */
export async function restore(
  flows: RecordedRunner,
  request: Recorded,
  { sessions, restarts }: RestoreMethod,
  counters: RewindOptions['counters'] = 'marked',
): Promise<void> {
  const replay = replayOf(flows.connection);
  const others = sessions === 'renamed' ? renamed(sessionsAt(flows, request)) : new Map<GivenValue, string>();
  for (const token of others.values()) flows.connection.stack?.learnSecret(token);
  replay.sessions = new Map([...(sessions === 'renewed' ? [] : flows.tokens), ...others]);
  await flows.exits.revive();
  const isClean = flows.unusedSinceRestart === request.step;
  if (restarts && !isClean) await restartAt(flows, request, counters);
  if (sessions === 'renewed') await logIn(flows, request);
  // Also after a restart, because a start-up script may seed the database.
  await rewindTo(flows, request, counters);
  flows.position = request.position;
}

/** Restarts the application with the stores in their state before `request`. @throws NotRewound */
export async function restartAt(
  flows: RecordedRunner,
  request: Recorded,
  counters: RewindOptions['counters'] = 'marked',
): Promise<void> {
  const { executor } = flows;
  executor.progress(['wait', 'restarting the application']);
  await restartApplication(executor.controls, () => rewindTo(flows, request, counters));
  flows.restartedAt = executor.now();
  flows.clean = { step: request.step, operations: flows.operations().length };
}

/** Repeats the logins that `request` depends on, and keeps the new tokens for later replays. */
export async function logInAgain(flows: RecordedRunner, request: Recorded): Promise<readonly Operation[]> {
  const replay = replayOf(flows.connection);
  const step = flows.unusedSinceRestart;
  replay.sessions = new Map();
  const logins = await logIn(flows, request);
  for (const [given, value] of replay.sessions) flows.tokens.set(given, value);
  if (step !== undefined) flows.clean = { step, operations: flows.operations().length };
  return logins;
}

async function logIn(flows: RecordedRunner, request: Recorded): Promise<readonly Operation[]> {
  const { connection } = flows;
  const operations: Operation[] = [];
  for (const login of loginsFor(flows, request)) {
    await rewindTo(flows, login);
    const operation = await flows.perform(recordedInstance, login.step);
    for (const [given, value] of answerIn(connection, operation.completion.output)?.values ?? [])
      replayOf(connection).sessions.set(given, value);
    operations.push(operation);
  }
  return operations;
}

/** A state that replays have led to. */
export interface Saved {
  readonly mark: Mark;
  /** The tokens that its rows have in place of the recorded ones. */
  readonly sessions: ReadonlyMap<GivenValue, string>;
  readonly instances: readonly Instance[];
}

export async function save({ observer, connection }: RecordedRunner, instances: readonly Instance[]): Promise<Saved> {
  return { mark: await observer.mark(), sessions: new Map(replayOf(connection).sessions), instances };
}

/** Rewinds the stores to `state`, with the current session tokens in place of the stored ones. @throws NotRewound */
export function rewindTo(
  { observer, connection }: RecordedRunner,
  state: Recorded | Saved,
  counters: RewindOptions['counters'] = 'marked',
): Promise<void> {
  const renames = new Map<string, string>();
  for (const [given, current] of replayOf(connection).sessions) {
    const saved = 'sessions' in state ? state.sessions.get(given) : undefined;
    const stored = saved ?? given.value;
    if (given.nouns === undefined && stored !== current) renames.set(stored, current);
  }
  return observer.rewind(state.mark, { counters, renames });
}
