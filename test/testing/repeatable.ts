/** Runs a variant twice with one seed, and compares the hashes and the bytes of the histories. */
import { expect } from 'vitest';
import { seconds } from '../../harness/core/model/define.ts';
import type { Scenario } from '../../harness/core/model/target.ts';
import { runVariant, type VariantRun } from './registries.ts';

export const seed = 0x5eed1a7e;

type Recorded = Awaited<ReturnType<typeof runVariant>>;

/** The first few seconds exercise the same code as a full run. */
const beginningOf = ({ flaw: { scenario } }: VariantRun): Scenario => ({
  ...scenario,
  duration: Math.min(scenario.duration, seconds(3)),
});

export async function expectRepeatable(
  subject: VariantRun,
  scenario = beginningOf(subject),
  first?: Recorded,
): Promise<void> {
  const before = first ?? (await runVariant(subject, seed, scenario));
  const second = await runVariant(subject, seed, scenario);
  expect(second.result.hash).toBe(before.result.hash);
  expect(second.lines.join('\n') === before.lines.join('\n'), firstDifference(before.lines, second.lines)).toBe(true);
  expect(before.lines.length).toBeGreaterThan(50);
}

/** Reports only the first differing line, because a diff of thousands of lines is unreadable. */
function firstDifference(first: readonly string[], second: readonly string[]): string {
  const at = first.findIndex((line, index) => line !== second[index]);
  return `line ${at + 1}: ${first[at]} | ${second[at]}`;
}
