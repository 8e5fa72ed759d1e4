/** Measures whether some nodes acknowledge a write, with as few requests as will do. Each one that gets through changes their logs. */

import { isOk } from '#harness/core/measure/outcomes';
import { milliseconds } from '#harness/core/model/define';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { reportsLeaders } from '../leaders.ts';
import type { RoundState } from '../state.ts';

const pollInterval = milliseconds(20);
const shortestPause = milliseconds(200);
/** The pause between two attempts grows to this share of the wait so far. */
const backoff = 0.15;

/**
 * Sends writes to the nodes until one is acknowledged, and resolves to that write. Resolves to undefined after `limit`,
 * which defaults to `servesWithin`, or to the time of a failover if the primary is not among them.
 */
export async function tryWrite(
  { search, load }: RoundState,
  among: readonly NodeId[],
  limit?: Nanos,
): Promise<Operation | undefined> {
  const {
    generation: { replicas, reactsWithin },
    leaders,
    now,
    sleep,
    soFar,
  } = search;
  if (replicas === undefined) return undefined;
  const hasLeaders = replicas.electsLeader && reportsLeaders(soFar());
  const start = now();
  const awaitsFailover = among.length > 0 && leaders.among(among) === undefined;
  const end = start + (limit ?? Math.max(replicas.servesWithin, awaitsFailover ? (replicas.failsOverWithin ?? 0) : 0));
  let acknowledged: Operation | undefined;
  let wake = (): void => {};
  async function collect(writing: Promise<Operation | undefined>): Promise<void> {
    const write = await writing;
    if (write !== undefined && isOk(write)) acknowledged ??= write;
    wake();
  }
  let due = start;
  let lastLeader: NodeId | undefined;
  while (acknowledged === undefined && now() < end) {
    const waited = now() - start;
    const leader = hasLeaders ? leaders.among(among) : undefined;
    // Only requests at each node prove an outage.
    const asksAll = !hasLeaders || waited > 2 * reactsWithin;
    const asked = asksAll ? among : among.filter((node) => node === leader);
    if (asked.length > 0 && (now() >= due || leader !== lastLeader)) {
      for (const writing of replicas.writeAt(asked)) load.track(collect(writing));
      due = now() + Math.max(hasLeaders ? reactsWithin / 2 : shortestPause, backoff * waited);
    }
    lastLeader = leader;
    await new Promise<void>((resolve) => {
      wake = resolve;
      void sleep(pollInterval).then(resolve);
    });
  }
  return acknowledged;
}
