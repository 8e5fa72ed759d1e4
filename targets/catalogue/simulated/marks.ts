/**
 * Counts how often a suite reached each of a target's marks. A search that never reaches the risky code proves little, however
 * many seeds it runs.
 *
 * Only runs of the fixed variants count, because a buggy variant reaches states that a correct target cannot.
 */

import type { Target } from '../flaws.ts';
import type { Coverage, Finding } from '../results.ts';

type Counts = Readonly<Record<string, number>>;

export function addMarks(counts: Counts, more: Counts): Counts {
  const sum: Record<string, number> = { ...counts };
  for (const [name, runs] of Object.entries(more)) sum[name] = (sum[name] ?? 0) + runs;
  return sum;
}

/** The coverage of each target that declares marks, provided that all of its simulator patterns were run. */
export function coverageOf(targets: Iterable<Target>, findings: readonly Finding[]): Coverage[] {
  return [...targets].flatMap(({ name: target, marks = {}, patterns }) => {
    const own = findings.filter((finding) => finding.target === target);
    const tests = own.flatMap((finding) => finding.tests);
    const ids = patterns.filter(({ worlds }) => worlds.includes('sim')).map(({ id }) => id);
    const ranAll = ids.every((id) => own.some(({ pattern }) => pattern.id === id));
    if (!ranAll || Object.keys(marks).length === 0 || tests.every(({ tried }) => tried === 0)) return [];
    const reached = tests.reduce<Counts>((sum, result) => addMarks(sum, result.marks ?? {}), {});
    const rows = Object.entries(marks).map(([name, wanted]) => ({ name, runs: reached[name] ?? 0, wanted }));
    return [{ target, marks: rows }];
  });
}
