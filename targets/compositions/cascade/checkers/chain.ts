/** How far a cascade went: up to the state at which its preventions have to stop it, no further, and back to health. */

import { unlessTooBusy } from '../../../../checkers/availability/busy-machine.ts';
import { onlyAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import {
  abstained,
  type Checker,
  invalid,
  type Stages,
  unknown,
  type Verdict,
  valid,
} from '../../../../harness/core/model/verdict.ts';
import { defined } from '../../../../harness/core/util/defined.ts';
import {
  type FailureState,
  failureStates,
  inOrderOfTime,
  inSeconds,
  isTurnedAway,
  recoveryStates,
  type StateName,
  type Times,
  timesOf,
} from './states.ts';

const name = 'chain';

export function stopsAt(last: FailureState): Checker {
  const judged = onlyAsPlanned(unlessTooBusy({ name, check: (history) => judge(history, last) }));
  return {
    name,
    check(history) {
      const verdict = judged.check(history);
      return verdict.abstained ? verdict : { ...verdict, stages: stagesOf(timesOf(history)) };
    },
  };
}

function judge(history: History, last: FailureState): Verdict {
  const times = timesOf(history);
  // Hotspots are a matter of load, and a shrunk run has next to none.
  if (times.PartitionFailure === undefined || history.header.story !== undefined)
    return abstained(name, 'not judged: there was no split under load');
  if (history.header.changed?.duration !== undefined)
    return abstained(name, 'not judged: the chain and its recovery need the length of their own run');
  const reached = inOrderOfTime(times, failureStates);
  const allowed = failureStates.slice(0, failureStates.indexOf(last) + 1);
  const path = reached.map((state) => `${state} (${inSeconds(times[state])})`).join(' → ');
  const convict = (anomaly: string, because: string): Verdict => {
    const operations = history.operations
      .filter(isTurnedAway)
      .slice(0, 3)
      .map(({ index }) => index);
    return invalid(name, [{ name: anomaly, because, operations, at: Number(times[reached.at(-1) ?? last]) }], because);
  };
  if (reached.join() === failureStates.join()) return convict('cascade', `One split ran through every state: ${path}.`);
  if (reached.some((state) => !allowed.includes(state)))
    return convict('partial-cascade', `The chain went on beyond ${last}: ${path}.`);
  if (times.HealthySystem === undefined)
    return convict('no-recovery', `The system was not healthy again after ${path}.`);
  if (reached.length < allowed.length)
    return unknown(name, `the chain did not come as far as ${last}, where it was to be stopped: ${path}`);
  return valid(name, `the chain stopped at ${last}: ${path}`);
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

/** Where the diagram's order was tried, and did not work: what happened instead. */
export function orderOfRecovery(times: Times): string | undefined {
  const { CacheWarm: warm, PartitionHeal: healed, ConsensusReform: reformed } = times;
  if (warm === undefined || healed === undefined || reformed === undefined || reformed < healed) return undefined;
  return `The diagram's order of recovery is impossible: it has a new leader before the network is restored, and no side of the split has a majority. Nothing was decided in the ${inSeconds(healed - warm)} from CacheWarm to the heal, and ${inSeconds(reformed - healed)} after it something was. This order works: ${inOrderOfTime(times, recoveryStates).join(' → ')}.`;
}
