/** Ends a trial that cannot go on, so that it leaves a history and the search continues. */

import { describeUnsimulated, firstMalfunction, stoppedNote } from '../../core/faults/malfunction.ts';
import type { RunResult } from '../../core/model/finding.ts';
import { type History, type Nanos, unknownNode } from '../../core/model/types.ts';
import { type Checker, invalid, unknown, type Verdict } from '../../core/model/verdict.ts';
import {
  BusyNode,
  HarnessError,
  HostOverload,
  messageWithHint,
  SimulationGap,
  UnsimulatedClient,
} from '../../core/util/errors.ts';
import { crashVerdicts } from '../crashes.ts';
import type { PreparedRun } from './prepare.ts';

/** Whether the error is this trial's own. One that every trial may have, such as a wrong command, ends the search. */
export function endsOnlyTrial(error: unknown, { config, recorder }: PreparedRun, hasStarted: boolean): boolean {
  if (config.changed?.isTrial !== true || !(error instanceof HarnessError)) return false;
  if (error instanceof HostOverload || error instanceof UnsimulatedClient) return false;
  if (error.code === 'interrupted' || error.code === 'missing') return false;
  if (error instanceof BusyNode || config.followsVerdict === true) return true;
  const hasCrashed = recorder.soFar().events.some(({ kind }) => kind === 'crashed');
  return hasStarted && (error instanceof SimulationGap || hasCrashed);
}

export function stoppedRun(
  { config, recorder, checkers }: PreparedRun,
  error: unknown,
  at: Nanos,
): Omit<RunResult, 'milliseconds'> & { readonly history: History } {
  const because = `it was stopped. ${messageWithHint(error).replace(/\.$/, '')}`;
  recorder.event({ at, node: unknownNode, kind: 'note', name: stoppedNote, data: because });
  const history = recorder.end(at);
  const { checkers: _, ...policy } = config.scenario;
  // A gap of the simulator or a failure of Docker may explain what came before.
  const isExplained =
    error instanceof SimulationGap || (describeUnsimulated(history) ?? firstMalfunction(history)) !== undefined;
  const violations = isExplained
    ? []
    : [...crashVerdicts(history, policy), ...checkers.flatMap((checker) => provenBy(checker, history))];
  return {
    seed: config.seed,
    variant: config.settings,
    valid: violations.length > 0 ? 'invalid' : 'unknown',
    verdicts: [...violations, unknown('run', because)],
    anomalies: [...new Set(violations.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)))].sort(),
    operations: history.operations.length,
    faults: history.faults.filter(({ skipped }) => skipped === undefined).length,
    doubts: [because],
    history,
  };
}

/** A history that breaks off may seem to lack a delivery or a recovery. But nothing that follows can undo a counterexample or a cycle. */
function provenBy(checker: Checker, history: History): Verdict[] {
  try {
    const anomalies = checker.check(history).anomalies.filter(({ counterexample, cycle }) => counterexample ?? cycle);
    return anomalies.slice(0, 1).map(({ because }) => invalid(checker.name, anomalies, because));
  } catch {
    // It needs the whole history.
    return [];
  }
}
