/** Describes the pairs of role and fault that a suite did not test. */
import { formatCount } from '../harness/core/measure/format.ts';
import type { FaultCoverage, FaultPair } from '../targets/catalogue/results.ts';

const maxRolesShown = 3;

/** The pairs with one status, as one list of faults per role and reason. */
export function groupPairs(pairs: readonly FaultPair[], status: FaultPair['status']) {
  const groups = new Map<string, { role: string; faults: string[]; because: string | undefined }>();
  for (const { role, fault, because } of pairs.filter((pair) => pair.status === status)) {
    const group = groups.get(`${role} ${because}`) ?? { role, faults: [], because };
    group.faults.push(fault);
    groups.set(`${role} ${because}`, group);
  }
  return [...groups.values()];
}

/** Such as `18 of 20 pairs of role and fault were tested`. Excluded pairs do not count. */
export function testedText(pairs: readonly FaultPair[]): string {
  const count = (status: FaultPair['status']): number => pairs.filter((pair) => pair.status === status).length;
  const tested = count('tested');
  return `${formatCount(tested)} of ${formatCount(tested + count('untested'))} pairs of role and fault were tested`;
}

/** One line for the terminal, or undefined if every pair was tested. */
export function untestedLine(coverage: readonly FaultCoverage[]): string | undefined {
  const all = coverage.flatMap(({ pairs }) => pairs);
  const groups = groupPairs(all, 'untested');
  if (groups.length === 0) return undefined;
  if (coverage.length > 1 || groups.length > maxRolesShown) return `${testedText(all)}; the report lists the others`;
  return `${testedText(all)}; not tested: ${groups.map(({ role, faults }) => `${role} (${faults.join(', ')})`).join(', ')}`;
}
