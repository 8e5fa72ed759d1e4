/** Says which crashes, outages and wrong answers were not reported. */
import { addExemptions, describeExemptions } from '../harness/core/exemptions/exemptions.ts';
import type { Finding } from '../targets/catalogue/results.ts';

/** One line for each pattern that has used an exemption: `exempt: db/kill: 3 restart-policy`. */
export const exemptionLines = (findings: readonly Finding[]): string[] =>
  findings.flatMap(({ pattern, tests }) => {
    const counts = addExemptions(tests.map(({ exemptions }) => exemptions));
    return counts === undefined ? [] : `exempt: ${pattern.id}: ${describeExemptions(counts)}`;
  });
