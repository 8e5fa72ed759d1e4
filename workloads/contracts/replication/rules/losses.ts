/** Which writes were lost, whether a failover explains that, and whether two primaries acknowledged writes at once. */

import { precedes } from '#harness/core/history/precedes';
import { counted, formatDuration } from '#harness/core/measure/format';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, measured, unknown, valid } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { countWhile } from '#harness/core/util/sorted';
import { calledIn } from '#workloads/lib/timeline';
import { successesOf } from '../../parts/history.ts';
import { limit, type Measurement, noiseOf } from '../../parts/limits.ts';
import {
  acknowledgedAt,
  describeMiss,
  lastFaultChange,
  lastReadsOf,
  type Read,
  readsOf,
  writesByKey,
} from '../../parts/rows/reads.ts';
import { faultsAndHooksOf, faultsOf, isActive, isHook, overlaps } from '../../parts/rows/timeline.ts';
import type { Promises } from '../options.ts';
import { backoffOf } from './catch-up.ts';
import { faultsOfPrimaries, firstClaimsOf, primaryAt } from './primaries.ts';
import { isInTurmoil } from './turmoil.ts';

interface Loss {
  readonly write: Operation;
  readonly read: Operation;
}

export const lostWrites = (promises: Promises, members: readonly NodeId[]): Checker => ({
  name: 'maxLoss',
  misses: (history) => ({ lost: lossesOf(history, promises, members) }),
  check(history) {
    const losses = lossesOf(history, promises, members);
    const share = `${losses.length || 'none'} of ${counted(successesOf(history, 'write').length, 'acknowledged write')}`;
    const lost = `${share} ${losses.length > 1 ? 'were' : 'was'} lost`;
    const whySafe = safetyIn(history, promises);
    const isEverywhere = copiesIn(history, members);
    for (const { write, read } of losses) {
      const reason = whySafe(write, read.calledAt) ?? (isEverywhere(write) ? 'every member had this one' : undefined);
      if (reason === undefined) continue;
      const because = `Lost write: ${describeMiss(read, write)}. In all, ${lost} (${reason}).`;
      const operations = [write.index, read.index];
      return invalid('maxLoss', [{ name: 'lost-write', because, operations, at: read.calledAt }], because);
    }
    if (losses.length === 0 && lastReadsOf(history).some(({ missed }) => missed.length > 0))
      return unknown('maxLoss', 'a write was missing, but was not read again at the primary after `catchUpWithin`');
    const atMost = promises.maxLoss === 'unbounded' ? undefined : promises.maxLoss;
    const timed = losses.filter(({ read }) => !isInTurmoil(history, read.calledAt));
    const measure = (): Measurement[] =>
      timed.length === 0 ? [{ from: 0, to: 0, value: 0, seen: lost }] : spansOf(history, timed, lost);
    return limit({ promise: 'maxLoss', atMost, unit: 'time', anomaly: 'lost-write', measure }).check(history);
  },
});

/** The writes that the primary lacked, and those that a failover may have taken before they were overwritten. */
export function possiblyLost(history: History, promises: Promises): Operation[] {
  const whySafe = safetyIn(history, promises);
  const exposed = new Set(
    readsOf(history).flatMap((read) => read.missed.filter((write) => whySafe(write, read.calledAt) === undefined)),
  );
  return [...exposed, ...closingReadsOf(history).flatMap(({ missed }) => missed)];
}

/** The last `read` of a key before each write to it, before the recovery phase, and at the end. */
function closingReadsOf(history: History): Read[] {
  const writes = writesByKey(history);
  const last = new Map<string, Read>();
  for (const read of readsOf(history, ['read'])) {
    const version = countWhile(writes.get(read.key ?? '') ?? [], ({ index }) => index < read.index);
    last.set(`${read.key} ${version} ${read.phase}`, read);
  }
  return [...last.values()];
}

/** A new primary may still be applying its log, so a write is lost only if it is missing after the time to catch up. */
export function lossesOf(history: History, { catchUpWithin }: Promises, members: readonly NodeId[]): Loss[] {
  const claims = firstClaimsOf(history);
  const neverReturned = new Set(closingReadsOf(history).flatMap(({ missed }) => missed));
  const losses = new Map<Operation, Loss>();
  for (const read of readsOf(history, ['read'])) {
    const { node, calledAt, missed } = read;
    if (missed.length === 0 || (members.includes(node) && primaryAt(claims, calledAt) !== node)) continue;
    const changedAt = lastFaultChange(history, calledAt);
    for (const write of missed) {
      const isDue = calledAt - Math.max(acknowledgedAt(write), changedAt) > catchUpWithin;
      if (isDue && neverReturned.has(write) && !losses.has(write)) losses.set(write, { write, read });
    }
  }
  return [...losses.values()].sort((a, b) => a.write.index - b.write.index);
}

/** Returns a function that says why a write may not have been lost by a time, or undefined if a failover can explain that. */
function safetyIn(
  history: History,
  { maxLoss, catchUpWithin, survives }: Promises,
): (write: Operation, by: Nanos) => string | undefined {
  const claims = firstClaimsOf(history);
  const all = faultsAndHooksOf(history);
  const ofPrimaries = faultsOfPrimaries(history);
  const backoff = backoffOf(history);
  const roles = successesOf(history, 'isPrimary');
  /** A replica has taken over from that node, however long ago, and the node does not know it. */
  const isAtFormerPrimary = ({ node, calledAt }: Operation): boolean =>
    primaryAt(claims, calledAt) !== node &&
    roles.findLast((role) => role.node === node && role.calledAt <= calledAt)?.completion.output === true;
  return (write, by) => {
    if (maxLoss === 0) return '`maxLoss`: the promise allows none';
    // Replicas may still be behind from a fault that has ended.
    const exposed = { from: write.calledAt - catchUpWithin - backoff, to: by };
    const faults = all.filter((fault) => overlaps(fault, exposed));
    const failures = ofPrimaries.filter((fault) => overlaps(fault, exposed));
    // The steps see a new primary only some time after it has taken over.
    const seenBy = all.find((fault) => !isHook(fault) && fault.from > by)?.from ?? Number.POSITIVE_INFINITY;
    const takeovers = calledIn(claims.slice(1), { from: exposed.from, to: seenBy });
    if (claims.length > 0 && takeovers.length === 0 && failures.length === 0) return 'the primary never failed';
    if (claims.length > 0 && takeovers.length === 0 && survives !== undefined && !isAtFormerPrimary(write))
      return `no replica took over, and \`survives\` is '${survives}'`;
    // A switchover that had to be repeated may have ended in a failover.
    const switchovers = faults.filter(({ options }) => options.action === 'switchover');
    const isPlanned =
      switchovers.length === 1 && takeovers.length <= 1 && failures.every(({ options }) => options.between);
    if (isPlanned) return 'a switchover may lose none';
    const healthy = { from: acknowledgedAt(write), to: faults[0]?.from ?? 0 };
    const age = healthy.to - healthy.from;
    const isOld = age > catchUpWithin && age > catchUpWithin + noiseOf(history, healthy);
    return isOld ? 'this one was older than `catchUpWithin` at the next fault' : undefined;
  };
}

/** Returns a function that says whether every member was seen to have a write. */
function copiesIn(history: History, members: readonly NodeId[]): (write: Operation) => boolean {
  const seen = new Set(
    successesOf(history, 'readCopy').map(({ node, key, completion }) => `${node} ${key} ${completion.output}`),
  );
  return ({ key, input }) => input !== null && members.every((node) => seen.has(`${node} ${key} ${input}`));
}

/** A primary that restarts or is reconnected may lose writes a second time, and the time in between does not count. */
function spansOf(history: History, losses: readonly Loss[], lost: string): Measurement[] {
  const faults = faultsOf(history);
  const healedBefore = ({ calledAt }: Operation): number => faults.filter(({ until }) => until < calledAt).length;
  const lives = groupBy(losses, ({ write, read }) => `${write.node} ${healedBefore(write)} ${healedBefore(read)}`);
  return [...lives.values()].map(([first, ...others]) => {
    const last = others.at(-1) ?? first;
    const [from, to] = [acknowledgedAt(first.write), last.write.calledAt];
    const value = Math.max(0, to - from);
    const operations = [first, last].flatMap(({ write, read }) => [write.index, read.index]);
    return { from, to, value, operations, seen: `${lost}, from a span of ${formatDuration(value)}` };
  });
}

/** A former primary may forward writes. Only a lost one shows that it acted alone. */
export const onePrimary = (promises: Promises, members: readonly NodeId[]): Checker => ({
  name: 'fenced',
  check(history) {
    const [worst] = takeoversIn(history, promises, members).sort((a, b) => b.late.length - a.late.length);
    if (worst === undefined) return abstained('fenced', 'no replica became the primary');
    const { former, successor, first, late } = worst;
    const [one] = late;
    const writes = `${counted(late.length, 'write')} to ${one?.write.node ?? former}`;
    const promised = promises.fenced ? 'the promise allows none' : 'not promised';
    const seen = `${writes} got acknowledged and lost after ${successor} had taken over (\`fenced\`: ${promised}).`;
    if (!promises.fenced || one === undefined || first === undefined) return measured(valid('fenced', seen));
    const because = `Two primaries: ${seen}`;
    const operations = [first.index, one.write.index, one.read.index];
    return invalid('fenced', [{ name: 'two-primaries', because, operations, at: one.write.calledAt }], because);
  },
});

interface Takeover {
  readonly former: NodeId;
  readonly successor: NodeId;
  /** The first write of the successor that was kept. */
  readonly first: Operation | undefined;
  /** The later writes that the former primary acknowledged and lost. */
  readonly late: readonly Loss[];
}

function takeoversIn(history: History, promises: Promises, members: readonly NodeId[]): Takeover[] {
  const claims = firstClaimsOf(history);
  const losses = lossesOf(history, promises, members);
  const kept = new Set(closingReadsOf(history).flatMap(({ completion }) => completion.output ?? []));
  const keptWrites = successesOf(history, 'write').filter(({ input }) => kept.has(input));
  const partitions = faultsOf(history).filter(({ nemesis }) => nemesis === 'partition');
  return claims.flatMap(({ node: former }, position) => {
    const claim = claims[position + 1];
    if (claim === undefined || isInTurmoil(history, claim.calledAt)) return [];
    const reign = { from: acknowledgedAt(claim), to: claims[position + 2]?.calledAt ?? Number.POSITIVE_INFINITY };
    const first = calledIn(keptWrites, reign).find(({ node }) => node !== former);
    const cuts = partitions.filter((cut) => isActive(cut, claim.calledAt));
    const isAtFormer = ({ node, calledAt }: Operation): boolean =>
      members.includes(node) ? node === former : cuts.some((cut) => isActive(cut, calledAt));
    // A write that was found to be lost only later may have been lost with the successor.
    const late = losses.filter(
      ({ write, read }) =>
        first !== undefined && precedes(first, write) && read.calledAt < reign.to && isAtFormer(write),
    );
    return { former, successor: claim.node, first, late };
  });
}
