import { nemeses } from '#api/index';
import type { Target } from '#harness/core/model/target';
import type { WorldKind } from '#harness/core/model/types';
import type { ExploreOptions } from '#harness/core/test/points';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import type { FailurePattern } from '#targets/catalogue/flaws';
import { type Test, testsOf } from '#targets/catalogue/tests';

/** The first run of a service's test of points, such as `races`, with the anomalies and doubts of all of its runs. */
export async function tryPoints(
  target: Target,
  name: string,
  world: WorldKind,
  selection: Partial<ExploreOptions> = {},
  signal?: AbortSignal,
) {
  const pattern = target.patterns.find(({ id }) => id === `${target.name}/${name}`) as FailurePattern;
  const test = testsOf(pattern)[0] as Required<Test>;
  const explorer = test.explore({ ...selection, isOwn: () => true, status() {} });
  const workloads = Object.fromEntries((target.workloads ?? []).map((workload) => [workload.name, workload]));
  const config = { ...runConfigOf({ target, pattern, test }, world), seed: 1, registries: { workloads, nemeses } };
  const start = () => runOnce({ ...config, messages: true, driver: explorer.begin(), ...(signal && { signal }) });
  const run = await start();
  const [verdicts, doubts] = [[...explorer.end(run)], [...run.doubts]];
  while (explorer.hasNext() && !signal?.aborted) {
    const next = await start();
    verdicts.push(...explorer.end(next));
    doubts.push(...next.doubts);
  }
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
  return {
    ...run,
    doubts,
    anomalies,
    ids: anomalies.map(({ id, name }) => id ?? name).sort(),
    sweep: explorer.sweep(),
  };
}
