/** When a leader must step down, and when it must stay. */
import { takeoversOf } from '#checkers/coordination/leadership';
import { formatDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import type { Fault, History, NodeId } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { countWhile } from '#harness/core/util/sorted';
import { calledIn, leaderAt } from '#workloads/lib/timeline';
import type { Given } from '../../parts/definition.ts';
import { injected, isOk } from '../../parts/history.ts';
import { limit, type Measurement, noiseOf } from '../../parts/limits.ts';
import { damagedMinority } from '../../parts/minority.ts';
import { mayMeetRecovery } from '../../parts/rows/timeline.ts';
import type { Promises } from '../options.ts';
import { delayOf, disruptionsOf, isUpdate, meetsHealthyGroup, nodesLostTo, type Period, periodsOf } from './periods.ts';

type Stability = 'stableLeader' | 'toleratedDelay';

export const stepDownTime = ({ promises, service }: Given<Promises>): Checker =>
  limit({
    promise: 'stepDownWithin',
    atMost: promises.stepDownWithin,
    unit: 'time',
    anomaly: 'late-step-down',
    measure: (history) =>
      periodsOf(history, service.clientNodes).flatMap((period) => {
        if (period.majority.length === 0 || period.faults.some(({ nemesis }) => nemesis !== 'partition')) return [];
        const minority = period.faults.flatMap((fault) => nodesLostTo(fault, service.clientNodes));
        return minority.flatMap((node) => timeAsLeader(history, period, node) ?? []);
      }),
  });

function timeAsLeader({ operations, observations }: History, period: Period, node: NodeId): Measurement | undefined {
  // A partition is recorded before it is in place, so the time counts from the first write that did not get through.
  const from = calledIn(operations, period).find((one) => one.node === node && isUpdate(one) && !isOk(one))?.calledAt;
  if (from === undefined) return undefined;
  const samples = observations
    .slice(
      countWhile(observations, ({ at }) => at < from),
      countWhile(observations, ({ at }) => at < period.to),
    )
    .filter((sample) => sample.node === node);
  const steppedDown = samples.findIndex(({ leads }) => leads === undefined);
  const claims = steppedDown === -1 ? samples : samples.slice(0, steppedDown);
  // A sample is dated when its answer arrives, so the last claim proves only the time of the one before it.
  const last = claims.at(-2);
  if (last === undefined) return undefined;
  const value = last.at - from;
  const seen = `${node} ${steppedDown === -1 ? 'still led' : 'stepped down at least'} ${formatDuration(value)} after the partition was in place`;
  return { from, to: last.at, value, seen };
}

export const leaderChanges = (promise: Stability, given: Given<Promises>): Checker =>
  limit({
    promise,
    atMost: given.promises[promise] ? 0 : undefined,
    unit: 'changes',
    anomaly: 'election-storm',
    measure(history) {
      const { electionTimeout } = given.promises;
      const spans = stableSpansOf(history, promise, given);
      if (spans[0] === undefined) return [];
      const changes = takeoversOf(history).filter((at) => spans.some(({ from, to }) => from < at && at < to));
      const afterStalls = changes.filter(
        (at) => noiseOf(history, { from: at - 2 * electionTimeout, to: at }) > electionTimeout / 2,
      );
      const seen = `the leader changed ${changes.length === 1 ? 'once' : `${changes.length} times`} while its majority was healthy`;
      // A stall of one node or its disk is invisible to the controller, so one change is never proof.
      const noise = Math.max(1, afterStalls.length);
      const { from } = spans[0];
      return [{ from, to: changes.at(-1) ?? from, seen, value: changes.length, noise }];
    },
  });

/** From each fault that the promise covers until the next fault. */
function stableSpansOf(history: History, promise: Stability, { promises, service }: Given<Promises>): Interval[] {
  const { electionTimeout, toleratedDelay = 0 } = promises;
  const faults = [...disruptionsOf(history), ...injected(history, 'slow')].sort((a, b) => a.from - b.from);
  function isCovered(fault: Fault): boolean {
    const { nemesis, from } = fault;
    const leader = leaderAt(history, from);
    if (promise === 'toleratedDelay') return nemesis === 'slow' && delayOf(fault) <= toleratedDelay;
    const lost = new Set([...nodesLostTo(fault, service.clientNodes), ...damagedMinority(history, promises, from)]);
    const isMinority = lost.size < service.clientNodes.length / 2;
    return nemesis === 'partition' && isMinority && leader !== undefined && !lost.has(leader);
  }
  return faults.flatMap((fault, position) =>
    isCovered(fault) && !mayMeetRecovery(history, fault) && meetsHealthyGroup(fault, faults, electionTimeout)
      ? { from: fault.from, to: faults[position + 1]?.from ?? Number.POSITIVE_INFINITY }
      : [],
  );
}
