/** One run of etcd on containers, for tests. */
import { flawsOf, scenarioOf, variantOf } from '../../harness/run/circumstances.ts';
import { type FullRunResult, runOnce } from '../../harness/run/run.ts';
import { nemeses } from '../../harness/shipped.ts';
import { etcd } from '../../targets/systems/etcd/patterns.ts';
import { workloads } from '../../workloads/index.ts';

export async function run(
  patternId: string,
  flawName: string,
  twin: 'flawed' | 'fixed',
  seed: number,
): Promise<FullRunResult> {
  const pattern = etcd.patterns.find(({ id }) => id === patternId);
  const flaw = pattern === undefined ? undefined : flawsOf(pattern).find(({ name }) => name === flawName);
  if (pattern === undefined || flaw === undefined) throw new Error(`there is no ${patternId} ${flawName}`);
  const scenario = scenarioOf(flaw, 'docker');
  const variant = variantOf(etcd, flaw, scenario, twin);
  return runOnce({
    ...{ target: etcd, pattern, flaw, twin, scenario, variant, seed },
    world: 'docker',
    registries: { workloads, nemeses },
  });
}
