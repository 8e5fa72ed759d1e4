import { defineService, nemeses, type RunConfig, runOnce, type Scenario, type Service } from '#api/index';
import { kindOfPattern } from '#targets/catalogue/tests';

/** One short run of a service's first load test in the simulator. */
export function simulate(service: Omit<Service, 'name'>, config: Partial<RunConfig> = {}) {
  const target = defineService({ name: 'store', faults: ['none'], scenario: { rate: 15, duration: '2s' }, ...service });
  const scenario = target.patterns.find((pattern) => kindOfPattern(pattern) === 'load')?.controls?.[0]
    ?.scenario as Scenario;
  const workloads = Object.fromEntries((target.workloads ?? []).map((workload) => [workload.name, workload]));
  return runOnce({
    target,
    scenario,
    seed: 1,
    settings: {},
    world: 'sim',
    registries: { workloads, nemeses },
    ...config,
  });
}

export const programOf = (name: string, ...args: string[]) => ({
  entry: new URL(`./${name}.ts`, import.meta.url),
  ports: [8080],
  args,
});
