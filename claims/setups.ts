/** What an experiment runs in the simulator: a variant of a pattern, or a target under a load of its own. */

import { milliseconds, seconds } from '../harness/core/model/define.ts';
import type { NodeFactory } from '../harness/core/model/node.ts';
import type { FaultRule, Scenario } from '../harness/core/model/pattern.ts';
import type { Target, Workload } from '../harness/core/model/target.ts';
import type { JsonObject } from '../harness/core/model/types.ts';
import { assert } from '../harness/core/util/errors.ts';
import { type FullRunResult, type RunOptions, runOnce } from '../harness/run/run.ts';
import { circumstancesOf, flawsOf, type VariantName } from '../harness/run/run-config.ts';
import { nemeses, targets, workloads } from '../targets/catalogue.ts';
import { usual } from '../targets/mechanisms/parts/scenario.ts';
import { createService } from '../targets/mechanisms/parts/service.ts';

export type Setup = Omit<RunOptions, 'seed'>;
export type PatternSetup = Setup & Required<Pick<Setup, 'pattern' | 'flaw'>>;
export type Run = FullRunResult;

export const run = (setup: Setup, seed: number): Promise<Run> => runOnce({ ...setup, seed });

/** A target and one of its flaws or controls: `lock no-fencing`. */
export type FlawName = `${keyof typeof targets} ${string}`;

function variantNamed(name: FlawName, twin: VariantName): PatternSetup {
  const [found, ...more] = Object.values<Target>(targets).flatMap((target) =>
    target.patterns.flatMap((pattern) =>
      flawsOf(pattern).flatMap((flaw) => (`${target.name} ${flaw.name}` === name ? [{ target, pattern, flaw }] : [])),
    ),
  );
  assert(found !== undefined && more.length === 0, `the claims name \`${name}\`, which has to be one flaw or control`);
  return { ...circumstancesOf(found, twin, 'sim'), registries: { workloads, nemeses } };
}

export const flawed = (name: FlawName): PatternSetup => variantNamed(name, 'flawed');
export const fixed = (name: FlawName): PatternSetup => variantNamed(name, 'fixed');

/** @param changes their `settings` come on top of the variant */
export const changed = (setup: Setup, changes: Partial<Scenario>): Setup => ({
  ...setup,
  scenario: { ...setup.scenario, ...changes },
  variant: { ...setup.variant, ...changes.settings },
});

/** The reference without faults, to be measured and not judged: so there are no last reads, and no node stands still by chance. */
export function loaded(name: keyof typeof targets, changes: Partial<Scenario> = {}): Setup {
  const target: Target = targets[name];
  const scenario = { ...usual, workload: 'register', duration: seconds(3), faults: [], checkers: [], ...changes };
  const { final: _, ...workload } = (workloads as Readonly<Record<string, Workload>>)[scenario.workload] as Workload;
  const registries = { nemeses, workloads: { [workload.name]: { ...workload, checkers: () => [] } } };
  return {
    target,
    scenario,
    variant: { ...target.reference, ...changes.settings },
    world: 'sim',
    registries,
    stalls: false,
    messages: true,
  };
}

/** Each node serves one client at a time, for so long: for targets that have no capacity of their own. */
export function costing(requestMs: number, setup: Setup): Setup {
  const node: NodeFactory = (environment, variant) => {
    const inner = (setup.target.node as NodeFactory)(environment, variant);
    const service = createService(environment, { workers: 1 });
    return {
      ...inner,
      onRequest: (body, reply) => void service.submit(milliseconds(requestMs), () => inner.onRequest(body, reply)),
    };
  };
  return { ...setup, target: { ...setup.target, node } };
}

/** So many clients, each of which asks again as soon as it is answered. */
export const flatOut = (concurrency: number) => ({ concurrency, rate: 20_000 });

/** From that second on, to the end of the load where nothing else is said. */
export const fault = (nemesis: string, options: JsonObject, from = 1, lasts = 3600): FaultRule => ({
  nemesis,
  options,
  first: seconds(from),
  lasts: seconds(lasts),
});

export const onlyWrites = { readShare: 0, casShare: 0 };
export const onlyReads = { readShare: 1, operationsPerKey: 1_000_000 };

/** Each node exports as `disk_bytes` how large its files are whose names begin so. */
export function weighed(prefix: string, setup: Setup): Setup {
  const node: NodeFactory = (environment, variant) => {
    const { disk, metrics, timers } = environment;
    const weigh = (): void => {
      const files = disk.list().filter((file) => file.startsWith(prefix));
      metrics.set(
        'disk_bytes',
        files.reduce((sum, file) => sum + (disk.read(file)?.length ?? 0), 0),
      );
      timers.set('weigh', usual.observeEvery, weigh);
    };
    weigh();
    return (setup.target.node as NodeFactory)(environment, variant);
  };
  return { ...setup, target: { ...setup.target, node } };
}
