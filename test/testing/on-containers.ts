/** Runs one variant of a pattern on containers. */

import { onImage } from '../../controller/running/against.ts';
import { type FullRunResult, runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { inVariant, testsOf, type VariantName } from '../../targets/catalogue/tests.ts';
import { nemeses, targets, workloads } from '../../targets/catalogue.ts';

/** @param image as for `--image` */
export function run(
  patternId: string,
  flawName: string,
  variant: VariantName,
  seed: number,
  image?: string,
): Promise<FullRunResult> {
  const named = Object.values<Target>(targets)
    .flatMap((target) =>
      target.patterns.flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test }))),
    )
    .find(({ pattern, test }) => pattern.id === patternId && test.name === flawName);
  if (named === undefined) throw new Error(`there is no ${patternId} ${flawName}`);
  const [chosen] = onImage([named], image);
  return runOnce({
    ...runConfigOf({ ...named, ...chosen, test: inVariant(named.test, variant) }, 'docker'),
    seed,
    registries: { workloads, nemeses },
  });
}
