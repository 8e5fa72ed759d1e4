/** Checks that a cascade reaches the state at which its safeguards should stop it, goes no further, and recovers. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import type { History } from '#harness/core/model/types';
import {
  abstained,
  type Checker,
  invalid,
  type Stages,
  unknown,
  type Verdict,
  valid,
} from '#harness/core/model/verdict';
import { defined } from '#harness/core/util/defined';
import {
  chronological,
  type FailureState,
  failureStates,
  formatTime,
  isRejectedByBreaker,
  recoveryStates,
  type StateName,
  type Times,
  timesOf,
} from './states.ts';

const name = 'chain';

export function stopsAt(last: FailureState): Checker {
  const guarded = onlyAsPlanned(unlessTooBusy({ name, check: (history) => checkChain(history, last) }));
  return {
    name,
    check(history) {
      const verdict = guarded.check(history);
      return verdict.abstained ? verdict : { ...verdict, stages: stagesOf(timesOf(history)) };
    },
  };
}

function checkChain(history: History, last: FailureState): Verdict {
  const times = timesOf(history);
  // Hotspots need load, and a shrunk run has almost none.
  if (times.PartitionFailure === undefined || history.header.script !== undefined)
    return abstained(name, 'the run had no network split under load');
  if (history.header.changed?.duration !== undefined)
    return abstained(name, "skipped: the cascade and its recovery need the scenario's own duration");
  const reached = chronological(times, failureStates);
  const allowed = failureStates.slice(0, failureStates.indexOf(last) + 1);
  const path = reached.map((state) => `${state} (${formatTime(times[state])})`).join(' → ');
  const fail = (anomaly: string, because: string): Verdict => {
    const operations = history.operations
      .filter(isRejectedByBreaker)
      .slice(0, 3)
      .map(({ index }) => index);
    return invalid(name, [{ name: anomaly, because, operations, at: Number(times[reached.at(-1) ?? last]) }], because);
  };
  if (reached.join() === failureStates.join())
    return fail('cascade', `Cascade: one network split led through every failure state: ${path}.`);
  if (reached.some((state) => !allowed.includes(state)))
    return fail('partial-cascade', `Partial cascade: the failure spread beyond ${last}: ${path}.`);
  if (times.HealthySystem === undefined)
    return fail('no-recovery', `No recovery: the system did not become healthy again after ${path}.`);
  if (reached.length < allowed.length)
    return unknown(name, `the cascade did not reach ${last}, so its safeguard was not tested: ${path}`);
  return valid(name, `the cascade stopped at ${last}: ${path}`);
}

function stagesOf(times: Times): Stages {
  const stages = (names: readonly StateName[]) =>
    names.map((state) => ({ name: state, ...defined({ at: times[state] }) }));
  return {
    failure: stages(failureStates),
    recovery: stages(recoveryStates),
    ...defined({ remark: orderOfRecovery(times) }),
  };
}

/** Describes the actual order of recovery, if the diagram's order was attempted and did not work. */
export function orderOfRecovery(times: Times): string | undefined {
  const { CacheWarm: warm, PartitionHeal: healed, ConsensusReform: reformed } = times;
  if (warm === undefined || healed === undefined || reformed === undefined || reformed < healed) return undefined;
  return `The diagram's recovery order is impossible: it elects a new leader before the network is restored, but neither side of the split has a majority. Nothing was decided in the ${formatTime(healed - warm)} between CacheWarm and the heal, and a decision was made ${formatTime(reformed - healed)} after the heal. This order works: ${chronological(times, recoveryStates).join(' → ')}.`;
}
