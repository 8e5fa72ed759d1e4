/** Runs every mechanism on containers: each buggy variant must fail within three runs, and the fixed variant must pass. */

import { describe, expect, test } from 'vitest';
import { runOnce } from '../../harness/run/run.ts';
import { scenarioOf, settingsOf } from '../../harness/run/run-config.ts';
import type { Flaw, Target } from '../catalogue/flaws.ts';
import { isSameSetup, setupOf } from '../catalogue/pairs/repeats.ts';
import { testOf } from '../catalogue/tests.ts';
import { nemeses, targets, workloads } from '../catalogue.ts';

const seeds = [1, 2, 3];
const testedTargets: readonly Target[] = Object.values(targets).filter(
  ({ kind }: Target) => kind !== 'library' && kind !== 'system',
);
const flaws = testedTargets.flatMap((target) =>
  target.patterns
    .filter(({ worlds }) => worlds.includes('docker'))
    .flatMap((pattern) =>
      // The controls of mechanisms are left out to save time.
      (pattern.flaws ?? []).map((flaw: Flaw) => ({
        name: `${pattern.id} ${flaw.name}`,
        target,
        pattern,
        flaw,
        test: testOf(flaw),
      })),
    ),
);

/** The release suite selects the first flaw of each target by this title. */
const titled = flaws.map((testCase) => {
  const isFirst = flaws.find(({ target }) => target === testCase.target) === testCase;
  return [isFirst ? `${testCase.name}, the first flaw` : testCase.name, testCase] as const;
});

describe.each(titled)('%s', (_, testCase) => {
  const { target, pattern, flaw } = testCase;
  // Flaws that share a scenario share a fixed variant, so run it only for the first of them.
  const isRepeat =
    flaws.find((other) => isSameSetup(setupOf(other, 'docker', {}), setupOf(testCase, 'docker', {}))) !== testCase;
  const run = (variant: 'buggy' | 'fixed', seed: number) => {
    const scenario = scenarioOf(flaw, 'docker');
    const settings = settingsOf(target, testOf(flaw, variant), scenario);
    const registries = { workloads, nemeses };
    return runOnce({
      target,
      pattern,
      test: testOf(flaw, variant),
      scenario,
      settings,
      seed,
      world: 'docker',
      registries,
    });
  };

  test('the buggy variant fails', async () => {
    const seen: string[] = [];
    for (const seed of seeds) {
      const { anomalies, verdicts } = await run('buggy', seed);
      // Include the reason for an inconclusive run, such as an overloaded host, in the failure message.
      seen.push(...anomalies, ...verdicts.filter(({ valid }) => valid === 'unknown').map(({ summary }) => summary));
      if (flaw.expect.some((name) => seen.includes(name))) return;
    }
    expect(seen, seen.join('\n')).toContain(flaw.expect[0]);
  });

  if (isRepeat) return;
  // The simulator tries many seeds. One run here shows that real time and sockets do not change the verdict.
  test('the fixed variant passes', async () => {
    const { valid, doubts, verdicts } = await run('fixed', 1);
    // Compare the summaries, because a container run cannot be replayed to get the details.
    const others = verdicts.filter((verdict) => verdict.valid !== 'valid').map(({ summary }) => summary);
    expect({ valid, doubts, others }).toEqual({ valid: 'valid', doubts: [], others: [] });
  });
});
