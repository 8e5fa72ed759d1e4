/** What a service has promised, and what shows that each promise was put to the test. */

import { counted, formatCount } from '../../harness/core/measure/format.ts';
import { worstValues } from '../../harness/core/nights/measurements.ts';
import { addWitnesses, type Witness } from '../../harness/core/test/witnesses.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { amountText } from '../nights/changes.ts';

export interface PromiseRow {
  /** A promise, or an operation or a hook that needs a witness. */
  readonly name: string;
  /** As the config has it. Empty for an operation or a hook. */
  readonly value: string;
  readonly evidence: string;
  readonly isUntested: boolean;
}

export function promisesOf({ pattern, tests }: Finding): PromiseRow[] {
  const promises = pattern.contract?.promises ?? {};
  const witnesses = addWitnesses(tests.flatMap((result) => result.witnesses ?? []));
  const measurements = worstValues(tests.flatMap((result) => result.measurements ?? []));
  const noun = tests.some(({ search }) => search !== undefined) ? 'trial' : 'run';
  const tried = counted(
    tests.reduce((sum, result) => sum + result.tried, 0),
    noun,
  );
  const seenText = ({ seen, lack }: Witness): string =>
    seen === 0 ? `Not tested: ${lack}.` : `Put to the test in ${formatCount(seen)} of ${tried}.`;
  const ofPromises = Object.entries(promises).map(([name, value]): PromiseRow => {
    const witness = witnesses.find(({ id }) => id === name);
    const worst = measurements.find((one) => one.name === name);
    const evidence = [witness && seenText(witness), worst && `Worst value: ${amountText(worst.value, worst.unit)}.`];
    return {
      name,
      value: JSON.stringify(value),
      evidence: evidence.filter(Boolean).join(' ') || 'It has no witness of its own in this test.',
      isUntested: witness?.seen === 0,
    };
  });
  // A witness without a name is called by its lack.
  const others = witnesses.filter(({ id, lack, seen }) => !Object.hasOwn(promises, id) && (id !== lack || seen === 0));
  return [
    ...ofPromises,
    ...others.map((one) => ({ name: one.id, value: '', evidence: seenText(one), isUntested: one.seen === 0 })),
  ];
}
