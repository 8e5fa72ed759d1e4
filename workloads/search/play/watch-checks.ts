/** Finds out whether watches still deliver. The rules on their events cannot see a watch that has none. */

import { formatDuration } from '#harness/core/measure/format';
import { commonestError } from '#harness/core/measure/serving';
import type { StepControls } from '#harness/core/model/steps';
import type { Nanos, Operation } from '#harness/core/model/types';
import type { Watches } from '../generation.ts';
import { endBackoff } from './backoff.ts';
import { failRecovery, nodesThatMustServe, recoveryLimitOf } from './no-recovery.ts';
import type { PlayState } from './state.ts';
import { receivedBy } from './watches.ts';

/** In multiples of `reactsWithin`. */
export const firstWait = 0.05;

interface WatchedChange {
  readonly changes: readonly Operation[];
  readonly watches: readonly Operation[];
  /** Those that the store had not refused or ended when they were closed. */
  readonly open: readonly Operation[];
}

/**
 * Opens a watch at each node, makes two changes, and closes the watches. The second shows whether a watch goes on after an event.
 *
 * @param wait the time before each change, and after the last
 * @param from the first version. Default: the changes from now on.
 */
export async function watchChange(
  { send, sleep, now }: StepControls,
  { nodes, write }: Watches,
  wait: Nanos,
  from: number | null = null,
): Promise<WatchedChange> {
  const changeLater = (): Promise<Operation> => sleep(wait).then(write);
  const changing = changeLater().then(async (first) => [first, await changeLater()]);
  const closing = changing.then(() => sleep(wait)).then(now);
  const until = Promise.allSettled([closing]);
  const sent = nodes.map((node) => send({ action: 'watch', input: from, node, until }));
  const [watches, changes, closedAt] = await Promise.all([Promise.all(sent), changing, closing]);
  return { changes, watches, open: watches.filter(({ returnedAt }) => returnedAt >= closedAt) };
}

export const hasEvents = (watch: Operation): boolean => receivedBy(watch).length > 0;

const keepsDelivering = (watch: Operation): boolean => receivedBy(watch).length > 1;

/**
 * After the last heal of a round, two writes must reach a watch at some node. So they must at each node that has delivered before and
 * still accepts a watch, because its clients would wait for ever.
 */
export async function awaitEvents(search: PlayState, watches: Watches): Promise<void> {
  const { soFar, now, generation } = search;
  const delivered = new Set(
    soFar()
      .operations.filter(hasEvents)
      .map(({ node }) => node),
  );
  const limit = recoveryLimitOf(search);
  const start = now();
  let silent = limit === 0 ? [] : nodesThatMustServe(search, watches.nodes);
  let hasDelivered = false;
  for (let wait = firstWait * generation.reactsWithin; silent.length > 0; wait = Math.min(2 * wait, limit / 8)) {
    if (now() - start > limit / 10) await endBackoff(search, search.cluster.nodes, limit);
    const { watches: tried, open } = await watchChange(search, { ...watches, nodes: silent }, wait);
    hasDelivered ||= tried.some(keepsDelivering);
    const mustDeliver = (watch: Operation): boolean =>
      !hasDelivered || (open.includes(watch) && delivered.has(watch.node));
    const waiting = tried.filter((watch) => !keepsDelivering(watch) && mustDeliver(watch)).map(({ node }) => node);
    silent = nodesThatMustServe(search, waiting);
    const waited = now() - start;
    if (silent.length === 0 || waited <= limit) continue;
    const atFirst = tried.filter(({ node }) => node === silent[0]);
    const down = atFirst.some(hasEvents)
      ? `delivered only the first of two writes to a new watch for ${formatDuration(waited)}`
      : `delivered no acknowledged write to a new watch for ${formatDuration(waited)} (${commonestError(atFirst)})`;
    return failRecovery(search, { nodes: silent, waited, down });
  }
}
