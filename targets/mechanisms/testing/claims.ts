/** Measures a pattern's claims in one run of a flaw or control. */

import type { WorldKind } from '#harness/core/model/types';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import type { Target } from '../../catalogue/flaws.ts';
import { inVariant, testsOf, type VariantName } from '../../catalogue/tests.ts';
import { nemeses, workloads } from '../../catalogue.ts';

type Measured = Readonly<Record<string, { readonly measured: string; readonly holds: boolean } | undefined>>;

/** @param world the world that the simulated run is labelled with, to test a claim that declines simulated runs */
export async function measureClaims(
  target: Target,
  name: string,
  variant: VariantName = 'fixed',
  world: WorldKind = 'sim',
): Promise<Measured> {
  const [found] = target.patterns.flatMap((pattern) =>
    testsOf(pattern).flatMap((test) => (test.name === name ? [{ target, pattern, test }] : [])),
  );
  if (found === undefined) throw new Error(`${target.name} has no flaw or control named ${name}`);
  const registries = { workloads, nemeses };
  const { history } = await runOnce({
    ...runConfigOf({ ...found, test: inVariant(found.test, variant) }, 'sim'),
    seed: 1,
    registries,
  });
  return Object.fromEntries(
    (found.pattern.claims ?? []).map(({ id, measure }) => [
      id,
      measure({ [variant === 'buggy' ? 'flawed' : 'fixed']: { ...history, header: { ...history.header, world } } }),
    ]),
  );
}
