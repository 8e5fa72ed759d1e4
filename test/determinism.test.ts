/**
 * The same seed gives the same bytes: every line of the history, messages included, and the world's fingerprint; for every
 * flaw under its own faults, and for a target under every nemesis.
 */
import { describe, expect, it } from 'vitest';
import { seconds } from '../harness/core/model/define.ts';
import type { Scenario } from '../harness/core/model/target.ts';
import { nemeses, oneFault, runVariant, short, twins, type VariantRun } from './testing/registries.ts';

const seed = 0x5eed1a7e;

type Told = Awaited<ReturnType<typeof runVariant>>;

/** A few seconds of a run touch all that a longer one does. */
const beginningOf = ({ flaw: { scenario } }: VariantRun): Scenario => ({
  ...scenario,
  duration: Math.min(scenario.duration, seconds(3)),
});

async function sameTwice(twin: VariantRun, scenario = beginningOf(twin), first?: Told): Promise<void> {
  const before = first ?? (await runVariant(twin, seed, scenario));
  const second = await runVariant(twin, seed, scenario);
  expect(second.result.hash).toBe(before.result.hash);
  expect(second.lines.join('\n') === before.lines.join('\n'), firstDifference(before.lines, second.lines)).toBe(true);
  expect(before.lines.length).toBeGreaterThan(50);
}

/** Thousands of lines are no message: only the first that differs is. */
function firstDifference(first: readonly string[], second: readonly string[]): string {
  const at = first.findIndex((line, index) => line !== second[index]);
  return `line ${at + 1}: ${first[at]} | ${second[at]}`;
}

/** Every flaw, and each target once without any: what the fixed variant does otherwise, a fault brings about below. */
const different = twins.filter(
  (twin) =>
    twin.twin === 'flawed' ||
    twins.find(({ target, twin: other }) => other === 'fixed' && target === twin.target) === twin,
);

describe('the same seed twice gives the same bytes', () => {
  it.each(different.map((twin) => [`${twin.pattern.id} ${twin.flaw.name}, ${twin.twin}`, twin] as const))(
    '%s',
    async (_name, twin) => sameTwice(twin),
  );

  // What a nemesis draws does not depend on whom it hits: each has one target, and the targets take turns.
  const fixed = twins.filter(({ twin, target }) => twin === 'fixed' && target.kind !== 'library');
  const targets = [...new Set(fixed.map(({ target }) => target))];
  it.each(Object.keys(nemeses).map((nemesis, turn) => [nemesis, turn] as const))(
    'under %s, on the next target that it can do anything to',
    async (nemesis, turn) => {
      for (let tried = 1; ; tried++) {
        const target = targets[(turn + tried) % targets.length];
        const twin = fixed.find((candidate) => candidate.target === target) as VariantRun;
        const scenario = short(twin.flaw.scenario, [oneFault(nemesis)]);
        const first = await runVariant(twin, seed, scenario);
        const hit = first.result.history.faults.some(({ skipped }) => skipped === undefined);
        if (hit || tried === targets.length) return sameTwice(twin, scenario, first);
      }
    },
  );

  it('and another seed gives others', async () => {
    const [twin] = twins as [VariantRun, ...VariantRun[]];
    const [one, other] = [await runVariant(twin, seed), await runVariant(twin, seed + 1)];
    expect(other.result.hash).not.toBe(one.result.hash);
    expect(other.lines.slice(1)).not.toEqual(one.lines.slice(1));
  });
});
