/** Checks one of pitchpole's own histories with the checkers of its run. If one of them is not defined here, it cannot be valid. */

import { linearizable } from '../../checkers/consistency/linearizable.ts';
import { excludingMalfunction } from '../../harness/core/faults/malfunction.ts';
import type { Workload } from '../../harness/core/model/target.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { History } from '../../harness/core/model/types.ts';
import { abstained, type Checker, unknown, type Verdict } from '../../harness/core/model/verdict.ts';
import { checkersOf, scenarioOf } from '../../harness/run/run-config.ts';
import { servingVerdicts } from '../../harness/run/vacuity/vacuity.ts';
import { applicationIn } from '../../harness/service/actions/workload.ts';
import { findTest, type Registry } from '../../targets/catalogue/find-test.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { checkStored } from './older-histories.ts';

/** As in a run, the verdict is unknown if almost no operation succeeded. */
export function checkStoredRun(history: History, registry: Registry): readonly Verdict[] {
  const { header } = history;
  const target = registry.targets[header.target];
  const first = target?.patterns.filter(({ id }) => id === header.pattern).flatMap(testsOf)[0];
  const test = header.test === undefined ? first : findTest(registry, header)?.test;
  const scenario = test && scenarioOf(test, header.world);
  const { workloadOptions = scenario?.workloadOptions ?? {} } = header;
  const workload = registry.workloads[header.workload];
  const checkers =
    test && scenario && workload
      ? checkersOf({ test, scenario }, workload, workloadOptions)
      : [...(workload?.checkers(workloadOptions) ?? [linearizable()]), ...(scenario?.checkers ?? [])];
  const isProgram = header.world === 'process';
  // A history that another tool wrote names no pattern, and is checked against its workload or model.
  const lacksTest = header.pattern !== undefined && (test === undefined || workload === undefined);
  const missing = lacksTest
    ? [`the test ${header.pattern}${header.test === undefined ? '' : ` (${header.test})`}`]
    : missingNames(history, workload, checkers);
  const because = `not checked completely: the config file does not define ${missing.join(', ')}. Pass the one that produced this history with --config, or check only a model with --model`;
  return excludingMalfunction(history, (part) => [
    ...(missing.length === 0 ? [] : [unknown('checkers', because)]),
    ...servingVerdicts(part, !isProgram && (target === undefined || isSystem(target)), scenario),
    // Without its workload, nothing says that the system promised to be linearizable.
    ...(lacksTest && workload === undefined ? [] : checkers).map((checker) => checkStored(checker, part)),
    ...(isProgram ? [abstained('traffic', 'a history does not record the limits of --expect and --availability')] : []),
  ]);
}

/** An older header lists no checkers, but the reads of an invariant have its name. */
function missingNames({ header, operations }: History, workload: Workload | undefined, checkers: readonly Checker[]) {
  const actions = workload && applicationIn(workload)?.actions;
  const reads = operations.map(({ action }) => action).filter((action) => actions?.has(action) === false);
  return [...new Set(header.checkers ?? reads)]
    .filter((name) => !checkers.some((checker) => checker.name === name))
    .map((name) => `\`${name}\``);
}
