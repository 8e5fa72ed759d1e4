/** Reports whether a service worked again at the end of a scenario, and says when it may refuse to. */

import { isRecent } from '#harness/core/exemptions/disturbances';
import { damagedNodes } from '#harness/core/measure/deaths';
import { formatCount } from '#harness/core/measure/format';
import { recoveryAnomalies } from '#harness/core/measure/no-recovery';
import { type RecoveryOutcome, recoveryNote } from '#harness/core/model/steps';
import type { Fault, History, NodeId } from '#harness/core/model/types';
import { abstained, type Checker, invalid, measured, unknown, valid } from '#harness/core/model/verdict';
import { longOutage } from '#workloads/search/long-outage';
import { settling } from '#workloads/search/unsettled';
import { injected, isOk } from './history.ts';
import { noiseOf, notesOf } from './limits.ts';
import { withoutToleratedDamage } from './minority.ts';
import { finalExitsOf } from './restarts.ts';
import { explainedByStall } from './time/busy-host.ts';

const name = 'restart';

const repairsTornWrites = (promises: object): boolean =>
  'repairsTornWrites' in promises && promises.repairsTornWrites === true;

/** The nodes with a damaged file or a torn write that no promise covers. */
export function unrepairedNodes(history: History, promises: object): readonly NodeId[] {
  const torn = repairsTornWrites(promises) ? [] : injected(history, 'torn-write').flatMap(({ nodes }) => nodes);
  return [...new Set([...damagedNodes(withoutToleratedDamage(history, promises)), ...torn])];
}

/** Those, and the nodes that have not got over a power cut which happened to tear a write. Any other node must. */
export function refusingNodes(history: History, promises: object): readonly NodeId[] {
  const faults = repairsTornWrites(promises) ? [] : history.faults;
  const refusing = faults.flatMap((cut) =>
    cut.struck.flatMap(({ partlyLostAt = [] }) => partlyLostAt).filter((node) => refusesSince(cut, node, history)),
  );
  return [...new Set([...unrepairedNodes(history, promises), ...refusing])];
}

/** It has exited, or has served nothing in all its time to recover. In a group, a follower may serve nothing by design. */
function refusesSince(cut: Fault, node: NodeId, { header, operations, events, observations }: History): boolean {
  const asked = operations.filter((one) => one.node === node && one.calledAt > cut.from);
  if (asked.some(isOk)) return false;
  const hasExited = events.some((event) => event.node === node && event.kind === 'crashed' && isRecent(cut, event.at));
  const isBack = observations.some((seen) => seen.node === node && seen.at > cut.from && !isRecent(cut, seen.at));
  if (hasExited && !isBack) return true;
  const deadline = (cut.until ?? Number.POSITIVE_INFINITY) + (header.load?.recoverWithin ?? 0);
  return header.nodes.length === 1 && asked.some(({ calledAt }) => calledAt > deadline);
}

export const recovered: Checker = {
  name,
  check(history) {
    const anomalies = recoveryAnomalies(history);
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const [outcome] = notesOf<RecoveryOutcome>(history, recoveryNote);
    if (outcome === undefined) return abstained(name, 'the run had no recovery phase');
    if (outcome.result === 'unknown')
      return (outcome.mayBeStall ? explainedByStall : unknown)(name, `no proof of recovery: ${outcome.because}`);
    if (outcome.result === 'refused') return measured(valid(name, `${outcome.because}, which the promises allow.`));
    const requests = history.operations.filter(({ phase }) => phase === 'final');
    // A contract sends none if the run has failed already, or if it promises nothing in this state.
    if (requests.length === 0) return abstained(name, 'the recovery phase sent no request');
    return valid(name, `requests that succeeded in the recovery phase: ${formatCount(requests.filter(isOk).length)}`);
  },
};

/** Times the outages between the faults of a search. A node that has exited for good, or may refuse, is left to the recovery phase. */
export const servesAfterRounds = (mayRefuse: (history: History) => readonly NodeId[]): Checker =>
  longOutage({ noiseOf, isExcepted: (history) => mayRefuse(history).length > 0 || finalExitsOf(history).length > 0 });

export const settlesAfterRounds: Checker = settling(noiseOf);
