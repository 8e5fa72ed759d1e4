/** Decides whether the reads of a flow can show more of a step than its rows do. If not, they are sent only when the rows differ. */

import { isWrite } from '#harness/core/calls/effects';
import { serviceOf } from '#harness/core/faults/topology';
import type { Call } from '#harness/core/model/types';
import { factsOf } from '../check/facts.ts';
import { isIgnored, isVisible, valuesIn } from '../check/rules.ts';
import type { FlowRunner } from '../execute/flows.ts';
import type { Execution, Fact } from '../model.ts';

/** @param runs the step's runs without faults */
export function showsInRows(
  { observer, profile }: FlowRunner,
  calls: readonly Call[],
  runs: readonly Execution[],
): boolean {
  // Keys that expire are not compared.
  const isCompared = ({ protocol, isToStub, to }: Call): boolean =>
    protocol !== 'redis' && (isToStub === true || observer.observed.has(serviceOf(to)));
  const stored = runs.flatMap((run) => [...factsOf(run).values()]).filter((fact) => !isVisible(fact));
  const varies = (fact: Fact, aspect: Fact['aspect']): boolean => new Set(valuesIn(runs, { ...fact, aspect })).size > 1;
  /** Only a read shows which of two new rows a column has come to point to. */
  function isSetToGenerated(fact: Fact): boolean {
    const [added = ''] = valuesIn(runs, { ...fact, aspect: 'added' });
    const isCounter = valuesIn(runs, { ...fact, aspect: 'sum' })[0] !== '' && !varies(fact, 'sum');
    return fact.aspect === 'removed' && (added.includes('<id>') || (varies(fact, 'added') && !isCounter));
  }
  return (
    observer.gaps().length === 0 &&
    calls.filter(isWrite).every(isCompared) &&
    !stored.some((fact) => isIgnored(fact, profile) || isSetToGenerated(fact))
  );
}
