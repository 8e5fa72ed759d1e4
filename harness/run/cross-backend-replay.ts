/**
 * A run of one world told again in another: what became of its faults there.
 *
 * A fault that has no means, or nobody to aim at, is no doubt on an ordinary run, which is what it is
 * without it. Here it is one: whoever carries a schedule elsewhere asks what those very faults do.
 */
import type { RunResult } from '../core/model/finding.ts';
import { judge } from '../core/model/finding.ts';
import type { Fault, History } from '../core/model/types.ts';

/** The nemeses that hit, in the order in which they did. */
export const injectedOf = ({ faults }: History): string[] =>
  faults
    .filter(({ skipped }) => skipped === undefined)
    .toSorted((a, b) => a.from - b.from)
    .map(({ nemesis }) => nemesis);

/** The run, in doubt where faults of the origin did not hit: it is not valid then, but what convicts it still does. */
export function judgeElsewhere<T extends RunResult & { readonly history: History }>(run: T, origin: History): T {
  const doubts = [...run.doubts, ...missing(run.history, origin)];
  return { ...run, doubts, valid: judge(run.verdicts, doubts) };
}

function missing({ faults }: History, origin: History): string[] {
  const hit = countOf(injectedOf(origin));
  const here = countOf(faults.filter(({ skipped }) => skipped === undefined).map(({ nemesis }) => nemesis));
  return [...hit].flatMap(([nemesis, times]) => {
    const lacking = times - (here.get(nemesis) ?? 0);
    if (lacking <= 0) return [];
    const why = faults.find((fault): fault is Fault & { skipped: string } => {
      return fault.nemesis === nemesis && fault.skipped !== undefined;
    });
    const often = times === 1 ? '' : ` ${lacking} of ${times} times`;
    return [`${nemesis} did not hit here${often}: ${why?.skipped ?? 'the run was over before'}`];
  });
}

function countOf(names: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
