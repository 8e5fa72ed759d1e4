/**
 * The same seed gives a byte-identical history, including messages, and the same simulator hash. This is checked for every
 * flaw under its own faults, and for every nemesis.
 */
import { describe, expect, it } from 'vitest';
import { seconds } from '../harness/core/model/define.ts';
import type { Scenario } from '../harness/core/model/target.ts';
import { nemeses, oneFault, runVariant, short, type VariantRun, variantRuns } from './testing/registries.ts';

const seed = 0x5eed1a7e;

type Recorded = Awaited<ReturnType<typeof runVariant>>;

/** The first few seconds exercise the same code as a full run. */
const beginningOf = ({ flaw: { scenario } }: VariantRun): Scenario => ({
  ...scenario,
  duration: Math.min(scenario.duration, seconds(3)),
});

async function expectRepeatable(subject: VariantRun, scenario = beginningOf(subject), first?: Recorded): Promise<void> {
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

/** Every buggy variant, and one fixed variant per target. The nemesis tests below cover the rest of the fixed code. */
const different = variantRuns.filter(
  (subject) =>
    subject.variant === 'flawed' ||
    variantRuns.find(({ target, variant: other }) => other === 'fixed' && target === subject.target) === subject,
);

describe('the same seed twice gives the same bytes', () => {
  it.each(
    different.map((subject) => [`${subject.pattern.id} ${subject.flaw.name}, ${subject.variant}`, subject] as const),
  )('%s', async (_name, subject) => expectRepeatable(subject));

  // A nemesis's randomness does not depend on the target, so the targets are assigned round-robin.
  const fixed = variantRuns.filter(({ variant, target }) => variant === 'fixed' && target.kind !== 'library');
  const targets = [...new Set(fixed.map(({ target }) => target))];
  it.each(Object.keys(nemeses).map((nemesis, turn) => [nemesis, turn] as const))(
    'under %s, on the next target that supports it',
    async (nemesis, turn) => {
      for (let tried = 1; ; tried++) {
        const target = targets[(turn + tried) % targets.length];
        const subject = fixed.find((candidate) => candidate.target === target) as VariantRun;
        const scenario = short(subject.flaw.scenario, [oneFault(nemesis)]);
        const first = await runVariant(subject, seed, scenario);
        const wasInjected = first.result.history.faults.some(({ skipped }) => skipped === undefined);
        if (wasInjected || tried === targets.length) return expectRepeatable(subject, scenario, first);
      }
    },
  );

  it('and another seed gives different bytes', async () => {
    const [subject] = variantRuns as [VariantRun, ...VariantRun[]];
    const [first, other] = [await runVariant(subject, seed), await runVariant(subject, seed + 1)];
    expect(other.result.hash).not.toBe(first.result.hash);
    expect(other.lines.slice(1)).not.toEqual(first.lines.slice(1));
  });
});
