/**
 * A healthy primary keeps serving while only nodes that it does not need are disturbed. With `maxWritePause: '2s'`, and three members
 * that need a majority, this history fails with `unavailable`:
 *
 *     n3 is cut off
 *     n1  write  fails for 5 s
 */

import { episodesOf } from '#harness/core/measure/episodes';
import { formatDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { countWhile } from '#harness/core/util/sorted';
import { calledIn } from '#workloads/lib/timeline';
import type { Given } from '../../parts/definition.ts';
import { endOf, type Injected, isOk } from '../../parts/history.ts';
import { never } from '../../parts/intervals.ts';
import { limit, type Measurement } from '../../parts/limits.ts';
import { faultsAndHooksOf, isHook } from '../../parts/rows/timeline.ts';
import { groupsIn, membersOf, type Promises } from '../options.ts';
import { backoffOf } from './catch-up.ts';
import { firstClaimsOf, primaryAt } from './primaries.ts';

/** A time in which only spare nodes had been disturbed since all members last agreed. */
interface SpareOutage extends Interval {
  readonly faults: readonly Injected[];
  /** Those that went to the primary, or to a gateway that was left alone. */
  readonly writes: readonly Operation[];
}

/** Two failed writes with a longer silence between them prove no pause. */
const longestSilence = milliseconds(600);

export const writePause = (given: Given<Promises>): Checker =>
  limit({
    promise: 'maxWritePause',
    atMost: given.promises.maxWritePause,
    unit: 'time',
    anomaly: 'unavailable',
    measure: (history) => spareOutagesOf(history, given).flatMap(pausesIn),
  });

/** A scripted scenario counts as one round. */
export function spareOutagesOf(history: History, given: Given<Promises>): SpareOutage[] {
  const all = faultsAndHooksOf(history);
  const claims = firstClaimsOf(history);
  const members = membersOf(given);
  const recoveryOf = (fault: Injected): Nanos =>
    fault.until + given.promises.catchUpWithin + backoffOf({ faults: [fault] });
  const starts = [0, ...episodesOf(history).map(({ from }) => from)];
  return starts.flatMap((start, position) => {
    const end = starts[position + 1] ?? history.endedAt;
    const own = all.filter(({ from }) => start <= from && from < end);
    const [first] = own;
    const primary = first && primaryAt(claims, first.from);
    if (first === undefined || primary === undefined) return [];
    // The end of a round shows that the members are back, but not that the other nodes are.
    const recoveringAt = (time: Nanos): NodeId[] =>
      all
        .filter((fault) => fault.from < start && recoveryOf(fault) > time)
        .flatMap(({ nodes }) => nodes.filter((node) => !members.includes(node)));
    const recovering = recoveringAt(first.from);
    const needed = own.find((_, count) => !areSpare(own.slice(0, count + 1), primary, recovering, given));
    const faults = needed === undefined ? own : own.slice(0, own.indexOf(needed));
    const outage = { from: first.from, to: needed?.from ?? end };
    const unfit = [...faults.flatMap(({ nodes }) => nodes), ...members.filter((one) => one !== primary)];
    const ofRound = calledIn(history.operations, { from: start, to: outage.to }).filter(
      ({ action, node }) => action === 'write' && !unfit.includes(node),
    );
    // A gateway that has served in this round is back.
    const served = new Map(
      ofRound
        .filter(isOk)
        .toReversed()
        .map((write) => [write.node, endOf(write)]),
    );
    const isBack = ({ node, calledAt }: Operation): boolean =>
      !recovering.includes(node) || (served.get(node) ?? never) <= calledAt || !recoveringAt(calledAt).includes(node);
    const writes = ofRound.filter((write) => write.calledAt >= outage.from && isBack(write));
    return faults.length === 0 ? [] : { ...outage, faults, writes };
  });
}

function areSpare(
  faults: readonly Injected[],
  primary: NodeId,
  recovering: readonly NodeId[],
  given: Given<Promises>,
): boolean {
  const hit = faults.flatMap(({ nodes }) => nodes);
  if (hit.includes(primary) || faults.some((fault) => isHook(fault) || fault.nodes.length === 0)) return false;
  const groups = groupsIn(given);
  // Nothing says whether the primary needs a node that is in no group.
  if (!hit.every((node) => groups.some(({ nodes }) => nodes.includes(node)))) return false;
  return groups.every(({ nodes, quorum }) => {
    const fit = nodes.filter((node) => !hit.includes(node) && !recovering.includes(node));
    return fit.length >= quorum || nodes.every((node) => !hit.includes(node));
  });
}

/** A pause lasts from the first write that had to wait until the next success, as long as writes kept coming. */
function pausesIn({ writes, faults, to: end }: SpareOutage): Measurement[] {
  const successTimes = writes
    .filter(isOk)
    .map(endOf)
    .sort((a, b) => a - b);
  const pauses: { first: Operation; last: Operation; to: Nanos; successesBefore: number }[] = [];
  for (const write of writes) {
    const successesBefore = countWhile(successTimes, (time) => time < write.calledAt);
    const to = Math.min(endOf(write), successTimes[successesBefore] ?? end, end);
    const open = pauses.at(-1);
    if (open?.successesBefore === successesBefore && write.calledAt - open.to <= longestSilence) {
      open.last = write;
      open.to = Math.max(open.to, to);
    } else pauses.push({ first: write, last: write, to, successesBefore });
  }
  return pauses.map(({ first, last, to }) => {
    const value = to - first.calledAt;
    const hit = new Set(faults.flatMap(({ from, nodes }) => (from < to ? nodes : [])));
    const seen = `no write succeeded for ${formatDuration(value)}, although only ${[...hit].join(', ')} had been disturbed`;
    return { from: first.calledAt, to, value, seen, operations: [...new Set([first.index, last.index])] };
  });
}
