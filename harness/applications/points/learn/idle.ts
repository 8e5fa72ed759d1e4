/** Waits for the work that an application does once after it is ready, such as migrations and index builds on a fresh database. */

import { formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import { statementOf } from '../calls/traffic.ts';
import type { Executor } from '../execute/executor.ts';

/** Long enough to see a poll twice that runs every second. */
const idleTime = seconds(2.5);
/** How long the work after a start may pause between its batches. */
const batchPause = seconds(6);
const limit = seconds(120);
/** Fewer calls that come only once are periodic jobs. */
const minOneOffs = 3;

/** Learns the calls that no request causes. Resolves to whether the invariants hold at the start. */
export async function observeIdle(executor: Executor): Promise<boolean> {
  executor.progress(['step', 'watching the idle system']);
  const start = executor.now();
  const counts = new Map<string, number>();
  let from = start;
  /** Resolves to how many statements came for the first time, and only once. */
  const watch = async (duration: number): Promise<number> => {
    from = executor.now();
    await executor.controls.sleep(duration);
    await executor.calls.flush();
    const statements = executor.answeredSince(from).map(statementOf);
    for (const statement of statements) counts.set(statement, (counts.get(statement) ?? 0) + 1);
    return statements.filter((statement) => counts.get(statement) === 1).length;
  };
  if ((await watch(idleTime)) < minOneOffs) return executor.learnIdle(from, start);
  do
    executor.progress([
      'wait',
      `waiting for the work after the start to end (${formatDuration(executor.now() - start)} so far)`,
    ]);
  while ((await watch(batchPause)) > 0 && executor.now() - start < limit);
  return executor.learnIdle(from, start);
}
