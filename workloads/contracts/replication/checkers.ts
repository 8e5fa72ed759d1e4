/** Lost writes, two primaries, and replicas that differ from their primary. */
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { hookFault } from '../../../harness/core/model/steps.ts';
import type { Fault, History, Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import { type Checker, invalid, measured, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import { successesOf } from '../parts/history.ts';
import { limit, type Measurement, noiseOf, transitMargin } from '../parts/limits.ts';
import { acknowledgedAt, describeMiss, describeRead, lastFaultChange, lastReadsOf } from '../parts/rows/reads.ts';
import { counted } from '../parts/rows/rows.ts';
import { waitsOf } from '../parts/rows/waits.ts';
import type { Promises } from './options.ts';

interface Loss {
  readonly write: Operation;
  readonly read: Operation;
}

const isActive = ({ from, until = Number.POSITIVE_INFINITY }: Fault, at: Nanos): boolean => from <= at && at < until;

const claimsOf = (history: History): Operation[] =>
  successesOf(history, 'isPrimary').filter(({ completion }) => completion.output === true);

/** A new primary may still be applying its log, so a write is lost only if it is missing after the time to catch up. */
function lossesOf(history: History, { catchUpWithin }: Promises, members: readonly NodeId[]): Loss[] {
  const roles = successesOf(history, 'isPrimary');
  const isAtPrimary = ({ node }: Operation): boolean =>
    !members.includes(node) || roles.findLast((role) => role.node === node)?.completion.output === true;
  return lastReadsOf(history)
    .flatMap((read) => read.missed.map((write) => ({ write, read })))
    .filter(({ write, read }) => {
      const since = Math.max(acknowledgedAt(write), lastFaultChange(history, read.calledAt));
      return isAtPrimary(read) && read.calledAt - since > catchUpWithin;
    })
    .sort((a, b) => a.write.calledAt - b.write.calledAt);
}

export const lostWrites = (promises: Promises, members: readonly NodeId[]): Checker => ({
  name: 'maxLoss',
  check(history) {
    const losses = lossesOf(history, promises, members);
    const share = `${losses.length || 'none'} of ${counted(successesOf(history, 'write').length, 'acknowledged write')}`;
    const lost = `${share} ${losses.length > 1 ? 'were' : 'was'} lost`;
    for (const { write, read } of losses) {
      const reason = whyNotAllowed(history, promises, members, write);
      if (reason === undefined) continue;
      const because = `Lost write: ${describeMiss(read, write)}. In all, ${lost} (${reason}).`;
      const operations = [write.index, read.index];
      return invalid('maxLoss', [{ name: 'lost-write', because, operations, at: read.calledAt }], because);
    }
    if (losses.length === 0 && lastReadsOf(history).some(({ missed }) => missed.length > 0))
      return unknown('maxLoss', 'a write was missing, but was not read again at the primary after `catchUpWithin`');
    const atMost = promises.maxLoss === 'unbounded' ? undefined : promises.maxLoss;
    const measure = () =>
      losses.length === 0 ? [{ from: 0, to: 0, value: 0, seen: lost }] : spansOf(history, losses, lost);
    return limit({ promise: 'maxLoss', atMost, unit: 'time', anomaly: 'lost-write', measure }).check(history);
  },
});

function whyNotAllowed(
  history: History,
  { maxLoss, catchUpWithin }: Promises,
  members: readonly NodeId[],
  write: Operation,
): string | undefined {
  if (maxLoss === 0) return '`maxLoss`: the promise allows none';
  const { faults } = history;
  const primaries = new Set(claimsOf(history).map(({ node }) => node));
  if (primaries.size === 1 && !faults.some(({ nodes }) => nodes.some((node) => primaries.has(node))))
    return 'the primary never failed';
  // A switchover that had to be repeated may have ended in a failover.
  if (faults.filter(({ options }) => options.action === 'switchover').length === 1) return 'a switchover may lose none';
  const copies = successesOf(history, 'readCopy').filter(
    ({ key, completion: { output } }) => key === write.key && output === write.input && output !== null,
  );
  if (members.every((member) => copies.some(({ node }) => node === member))) return 'every member had this one';
  const healthy = { from: acknowledgedAt(write), to: faults[0]?.from ?? 0 };
  const isOld = healthy.to - healthy.from > catchUpWithin + noiseOf(history, healthy);
  return isOld ? 'this one was older than `catchUpWithin` at the first fault' : undefined;
}

/** A primary that restarts or is reconnected may lose writes a second time, and the time in between does not count. */
function spansOf(history: History, losses: readonly Loss[], lost: string): Measurement[] {
  const healedBefore = ({ calledAt }: Operation): number =>
    history.faults.filter(({ nemesis, until = calledAt }) => nemesis !== hookFault && until < calledAt).length;
  const lives = groupBy(losses, ({ write }) => `${write.node} ${healedBefore(write)}`);
  return [...lives.values()].map(([first, ...others]) => {
    const last = others.at(-1) ?? first;
    const [from, to] = [acknowledgedAt(first.write), last.write.calledAt];
    const value = Math.max(0, to - from);
    const operations = [first, last].flatMap(({ write, read }) => [write.index, read.index]);
    return { from, to, value, operations, seen: `${lost}, from a span of ${formatDuration(value)}` };
  });
}

const isCut = (fault: Fault, { calledAt }: Operation): boolean =>
  fault.nemesis === 'partition' && isActive(fault, calledAt);

/** A former primary may forward writes. Only a lost one shows that it acted alone. */
export const onePrimary = (promises: Promises, members: readonly NodeId[]): Checker => ({
  name: 'fenced',
  check(history) {
    const [former, ...later] = claimsOf(history);
    const successor = later.find(({ node }) => node !== former?.node);
    if (former === undefined || successor === undefined) return unknown('fenced', 'no replica became the primary');
    const kept = new Set(lastReadsOf(history).flatMap(({ completion }) => completion.output ?? []));
    const first = successesOf(history, 'write').find(
      ({ node, input, calledAt }) => node !== former.node && calledAt > acknowledgedAt(successor) && kept.has(input),
    );
    const isAtFormer = (write: Operation): boolean =>
      members.includes(write.node) ? write.node === former.node : history.faults.some((fault) => isCut(fault, write));
    const late = lossesOf(history, promises, members).filter(
      ({ write }) => first !== undefined && write.calledAt > acknowledgedAt(first) && isAtFormer(write),
    );
    const [one] = late;
    const seen = `${counted(late.length, 'write')} to ${one?.write.node ?? former.node} got acknowledged and lost after ${successor.node} had taken over (\`fenced\`: ${promises.fenced ? 'the promise allows none' : 'not promised'}).`;
    if (!promises.fenced || one === undefined || first === undefined) return measured(valid('fenced', seen));
    const because = `Two primaries: ${seen}`;
    const operations = [first.index, one.write.index, one.read.index];
    return invalid('fenced', [{ name: 'two-primaries', because, operations, at: one.write.calledAt }], because);
  },
});

export const othersServe = ({ othersServeWithin }: Promises): Checker =>
  limit({
    promise: 'othersServeWithin',
    atMost: othersServeWithin,
    unit: 'time',
    anomaly: 'spread-failure',
    measure: (history) => waitsOf(history, 'in another shard', 'writeElsewhere'),
  });

/** TCP doubles its pause between retransmissions, so a connection may stay silent for as long again as it was cut. */
export const backoffOf = ({ faults }: History): Nanos =>
  Math.max(0, ...faults.map(({ nemesis, from, until = from }) => (nemesis === 'partition' ? until - from : 0)));

export const catchUp = ({ catchUpWithin }: Promises): Checker =>
  limit({
    promise: 'catchUpWithin',
    atMost: catchUpWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'not-converged',
    measure: differencesOf,
  });

/** A copy counts if the primary had one other value both before and after it was read. */
function differencesOf(history: History): Measurement[] {
  const byKey = groupBy(history.operations, ({ key }) => key);
  return successesOf(history, 'readCopy').flatMap((copy): Measurement[] => {
    const to = copy.calledAt;
    const isDisturbed = (fault: Fault): boolean =>
      isActive(fault, to) &&
      (fault.nemesis === hookFault || (fault.nodes.includes(copy.node) && !fault.options.between));
    const others = (byKey.get(copy.key) ?? []).filter(
      ({ action, completion }) => action === 'write' || (action === 'read' && completion.type === 'ok'),
    );
    const after = others.find(({ calledAt }) => calledAt >= acknowledgedAt(copy));
    if (after?.action !== 'read' || history.faults.some(isDisturbed)) return [];
    const { output } = after.completion;
    if (output === copy.completion.output)
      return [{ from: to, to, value: 0, seen: 'no connected replica was seen to stay behind' }];
    const changed = others.findLastIndex(
      ({ index, action, completion }) => index < after.index && (action === 'write' || completion.output !== output),
    );
    const before = others[changed + 1] ?? after;
    const from = Math.max(acknowledgedAt(before), lastFaultChange(history, to));
    if (from >= to) return [];
    const seen = `${describeRead(copy)} when the primary had had ${output} for ${formatDuration(to - from)}`;
    const noise = noiseOf(history, { from, to }) + backoffOf(history);
    return [{ from, to, value: to - from, seen, noise, operations: [before.index, copy.index, after.index] }];
  });
}
