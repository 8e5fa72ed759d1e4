/** Waits for the work that an application does once after it is ready, such as migrations and index builds on a fresh database. */
import { formatDuration } from '../../core/measure/format.ts';
import { seconds } from '../../core/model/define.ts';
import type { Session } from './session.ts';
import { statementOf } from './traffic.ts';

/** Long enough to see a poll twice that runs every second. */
const idleTime = seconds(2.5);
/** Such work pauses between its batches. */
const patience = seconds(6);
const limit = seconds(120);
/** Fewer calls that come only once are periodic jobs. */
const minOneOffs = 3;

/** Resolves to the start of a time, which ends now, in which the system did only what it always does. */
export async function untilIdle(session: Session): Promise<number> {
  const start = session.now();
  const counts = new Map<string, number>();
  let from = start;
  /** Resolves to how many statements came for the first time, and only once. */
  const watch = async (duration: number): Promise<number> => {
    from = session.now();
    await session.controls.sleep(duration);
    await session.calls.flush();
    const statements = session.answeredSince(from).map(statementOf);
    for (const statement of statements) counts.set(statement, (counts.get(statement) ?? 0) + 1);
    return statements.filter((statement) => counts.get(statement) === 1).length;
  };
  if ((await watch(idleTime)) < minOneOffs) return from;
  do session.status(`waiting for the work after the start to end (${formatDuration(session.now() - start)} so far)`);
  while ((await watch(patience)) > 0 && session.now() - start < limit);
  return from;
}
