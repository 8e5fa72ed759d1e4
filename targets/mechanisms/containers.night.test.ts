/** Every mechanism on containers: each flaw is convicted within three runs, and the reference is acquitted of all three. */

import { describe, expect, test } from 'vitest';
import type { Flaw, Target } from '../../harness/core/model/target.ts';
import { runOnce } from '../../harness/run/run.ts';
import { isControl, scenarioOf, variantOf } from '../../harness/run/run-config.ts';
import { isSame, testOf } from '../../harness/suite/repeats.ts';
import { nemeses, targets, workloads } from '../catalogue.ts';

const seeds = [1, 2, 3];
const tried: readonly Target[] = Object.values(targets).filter(
  ({ kind }: Target) => kind !== 'library' && kind !== 'system',
);
const flaws = tried.flatMap((target) =>
  target.patterns
    .filter(({ worlds }) => worlds.includes('docker'))
    .flatMap((pattern) =>
      // The controls of mechanisms are runs of the simulator.
      pattern.flaws.map((flaw: Flaw) => ({
        name: `${pattern.id} ${flaw.name}`,
        target,
        pattern,
        flaw,
      })),
    ),
);

describe.each(flaws)('$name', (named) => {
  const { target, pattern, flaw } = named;
  // Flaws of one scenario have one reference: it is run with the first of them.
  const isRepeat = flaws.find((other) => isSame(testOf(other, 'docker', {}), testOf(named, 'docker', {}))) !== named;
  const run = (twin: 'flawed' | 'fixed', seed: number) => {
    const scenario = scenarioOf(flaw, 'docker');
    const variant = variantOf(target, flaw, scenario, twin);
    const registries = { workloads, nemeses };
    return runOnce({ target, pattern, flaw, twin, scenario, variant, seed, world: 'docker', registries });
  };

  test.skipIf(isControl(flaw))('the flaw is convicted', async () => {
    const seen: string[] = [];
    for (const seed of seeds) {
      const { anomalies, verdicts } = await run('flawed', seed);
      // Why a run could not be judged, such as a busy machine, belongs into the failure.
      seen.push(...anomalies, ...verdicts.filter(({ valid }) => valid === 'unknown').map(({ summary }) => summary));
      if (flaw.expect.some((name) => seen.includes(name))) return;
    }
    expect(seen, seen.join('\n')).toContain(flaw.expect[0]);
  });

  test.skipIf(isRepeat).each(seeds)('the reference is acquitted, run %i', async (seed) => {
    const { valid, doubts, verdicts } = await run('fixed', seed);
    // In words: a run on containers is never made again.
    const others = verdicts.filter((verdict) => verdict.valid !== 'valid').map(({ summary }) => summary);
    expect({ valid, doubts, others }).toEqual({ valid: 'valid', doubts: [], others: [] });
  });
});
