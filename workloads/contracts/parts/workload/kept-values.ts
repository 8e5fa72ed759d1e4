/**
 * In the end, the nodes that serve reads have each acknowledged write. The workloads' own checkers let a read be stale, or call a
 * loss a stale read: even serializability allows the final reads to come before a commit that a crash has lost.
 */

import { withLossCount } from '#checkers/lib/losses';
import { counted, formatDuration } from '#harness/core/measure/format';
import { lastHealAt } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import { type RecoveryOutcome, recoveryNote, type StepControls } from '#harness/core/model/steps';
import type { Scenario } from '#harness/core/model/target';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, type Verdict, valid } from '#harness/core/model/verdict';
import { defined } from '#harness/core/util/defined';
import { groupsOf } from '#harness/core/util/groups';
import type { ServicePromises } from '#harness/service/promises';
import { calledIn } from '#workloads/lib/timeline';
import { endOf, injected } from '../history.ts';
import { notesOf } from '../limits.ts';
import { withoutToleratedDamage } from '../minority.ts';
import { anomalyOfLoss } from '../rows/losses.ts';
import { eachLostWrite, lossesIn } from '../rows/lost-writes.ts';
import { type Access, addsValues, compare, type Gap, promisesRealTime, replacesValues, writesOf } from './accesses.ts';

const name = 'kept-values';
const maxListed = 5;
const shortestPause = milliseconds(200);

/** The checker for each test of a workload, if the service says what it `survives`. Other workloads find a loss by themselves. */
export function keptValues(
  promises: ServicePromises,
  { workload, recoverWithin = 0 }: Pick<Scenario, 'workload' | 'recoverWithin'>,
): Checker[] {
  if (promises.survives === undefined || !(addsValues(workload) || replacesValues(workload))) return [];
  const checker: Checker = {
    name,
    check(history) {
      if (recoverWithin > 0) return check(history, promises);
      const because = 'lost writes were not looked for, because `recoverWithin` is 0';
      return { ...abstained(name, because), untested: [because] };
    },
    misses(history, { abstained }) {
      const gaps = abstained ? [] : compare(history, finalReadsOf(history)).gaps;
      const atEnd = gaps.filter(({ having }) => having.length === 0);
      const lost = atEnd.map(({ write, lacking }) => ({ write: write.operation, read: lacking[0].operation }));
      const isOverwritten = !abstained && replacesValues(history.header.workload) && promisesRealTime(history);
      return { lost: [...lost, ...(isOverwritten ? eachLostWrite(lossesIn(history)) : [])] };
    },
    async readAgain(controls) {
      const history = controls.soFar();
      await awaitValues(controls, recoverWithin, finalReadsOf(history), promisedSince(history, promises));
    },
  };
  return [checker];
}

const finalReadsOf = ({ operations }: History): Operation[] => operations.filter(({ phase }) => phase === 'final');

/** The writes before the last crash or damage that the service does not promise to survive may be lost. */
function promisedSince(history: History, promises: ServicePromises): Nanos {
  const unsurvived = { nothing: ['killed', 'stopped', 'crashed', 'power-cut'], kill: ['power-cut'], 'power-loss': [] };
  const kinds: readonly string[] = unsurvived[promises.survives ?? 'nothing'];
  const crashes = history.events.filter(({ kind }) => kinds.includes(kind));
  const damages = injected(withoutToleratedDamage(history, promises), 'wipe', 'bit-flip', 'cut-short');
  return Math.max(0, ...crashes.map(({ at }) => at), ...damages.map(({ until }) => until));
}

/**
 * Repeats those of the reads whose key lacks a value, for `limit` after the last heal and write. Resolves to whether none is missing.
 *
 * @param since only the values that were added since then count
 */
export async function awaitValues(
  { soFar, send, sleep, now, clientNodes }: StepControls,
  limit: Nanos,
  first: readonly Operation[],
  since: Nanos,
): Promise<boolean> {
  const start = now();
  const writes = { ...soFar(), operations: calledIn(soFar().operations, { from: since, to: start }) };
  const lastWrite = writes.operations.findLast((operation) => writesOf(operation).length > 0);
  const deadline = Math.max(lastHealAt(writes), lastWrite?.calledAt ?? 0) + limit;
  // The older value of a register may have been written before `since`.
  const all = replacesValues(writes.header.workload) ? soFar() : writes;
  const reads = [...first];
  for (;;) {
    const gaps = compare(all, reads).gaps.filter(({ write }) => write.operation.calledAt >= since);
    if (gaps.length === 0 || now() >= deadline) return gaps.length === 0;
    await sleep(Math.min(Math.max(shortestPause, now() - start), deadline - now()));
    const earlier = [...new Set(gaps.flatMap(({ lacking, having }) => [...lacking, ...having]))];
    const again = groupsOf(earlier, ({ key }) => key).flatMap(([{ operation }]) =>
      clientNodes.map((node) => ({ ...operation, node })),
    );
    for (const { action, key, input, node } of again)
      reads.push(await send({ action, input, node, ...defined({ key }) }));
  }
}

function check(history: History, promises: ServicePromises): Verdict {
  const [outcome] = notesOf<RecoveryOutcome>(history, recoveryNote);
  if (outcome?.result !== 'recovered') return abstained(name, 'the nodes have not had their time to catch up');
  const since = promisedSince(history, promises);
  const { compared, gaps: all } = compare(history, finalReadsOf(history));
  const gaps = all.filter(({ write }) => write.operation.calledAt >= since);
  const lost = gaps.filter(({ having }) => having.length === 0);
  const diverged = gaps.filter(({ having }) => having.length > 0);
  const summary = `${counted(compared, 'acknowledged value')} looked for in the final reads`;
  const loss = { anomaly: 'lost-write', lost: lost.length, of: compared, noun: 'acknowledged write' };
  const atEnd = [lost, diverged].flatMap((ofKind) => ofKind.slice(0, maxListed).map((gap) => anomalyOf(gap, history)));
  const anomalies = atEnd.length > 0 ? withLossCount(atEnd, loss) : overwrittenLosses(history, since);
  const exempt = all.length - gaps.length;
  return {
    ...(anomalies[0] === undefined
      ? valid(name, summary)
      : invalid(name, anomalies, `${summary}. ${anomalies[0].because}`)),
    ...(exempt > 0 && { exemptions: { 'unpromised-loss': exempt } }),
  };
}

/** The next write to a register covers up its loss, so the final reads cannot show that. */
function overwrittenLosses(history: History, since: Nanos): Anomaly[] {
  if (!replacesValues(history.header.workload) || !promisesRealTime(history)) return [];
  const losses = lossesIn(history).filter(({ write, read }) => write.calledAt >= since && read.phase !== 'final');
  return losses.slice(0, maxListed).map(anomalyOfLoss);
}

function anomalyOf({ write, lacking, having }: Gap, { header }: History): Anomaly {
  const nodesOf = (reads: readonly Access[]): string => reads.map(({ operation }) => operation.node).join(' and ');
  const at = endOf(write.operation);
  const age = formatDuration(lacking[0].operation.calledAt - at);
  const state = replacesValues(header.workload)
    ? `the register has the older value ${lacking[0].value}`
    : 'it is missing';
  const fact = `${write.operation.node} acknowledged ${write.value} in ${write.key}, but ${age} later ${state} at ${nodesOf(lacking)}`;
  return {
    ...(having.length === 0
      ? { name: 'lost-write', because: `Lost write: ${fact}.` }
      : { name: 'diverged-replicas', because: `Diverged replicas: ${fact}, and present at ${nodesOf(having)}.` }),
    operations: [write, lacking[0], ...having.slice(0, 1)].map(({ operation }) => operation.index),
    keys: [write.key],
    values: [write.value],
    at,
  };
}
