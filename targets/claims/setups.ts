/** Simulator configurations for experiments: a variant of a pattern, or a target under a custom load. */

import { sumBy } from 'es-toolkit';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { FaultRule, Scenario } from '../../harness/core/model/pattern.ts';
import type { Workload } from '../../harness/core/model/target.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { type RunConfig, runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import type { NamedTest } from '../catalogue/find-test.ts';
import type { Target } from '../catalogue/flaws.ts';
import type { FullRunResult } from '../catalogue/results.ts';
import { inVariant, testsOf, type VariantName } from '../catalogue/tests.ts';
import { nemeses, targets, workloads } from '../catalogue.ts';
import { usual } from '../mechanisms/parts/scenario.ts';
import { createService } from '../mechanisms/parts/service.ts';

export type Setup = Omit<RunConfig, 'seed'>;
export type PatternSetup = Setup & NamedTest;
export type Run = FullRunResult;

export const run = (setup: Setup, seed: number): Promise<Run> => runOnce({ ...setup, seed });

/** A target and one of its flaws or controls: `lock no-fencing`. */
export type FlawName = `${keyof typeof targets} ${string}`;

function variantNamed(name: FlawName, variant: VariantName): PatternSetup {
  const [found, ...others] = Object.values<Target>(targets).flatMap((target) =>
    target.patterns.flatMap((pattern) =>
      testsOf(pattern).flatMap((test) =>
        `${target.name} ${test.name}` === name ? [{ target, pattern, test: inVariant(test, variant) }] : [],
      ),
    ),
  );
  assert(found !== undefined && others.length === 0, `\`${name}\` must name exactly one flaw or control`);
  return { ...runConfigOf(found, 'sim'), registries: { workloads, nemeses } };
}

export const flawed = (name: FlawName): PatternSetup => variantNamed(name, 'buggy');
export const fixed = (name: FlawName): PatternSetup => variantNamed(name, 'fixed');

/** @param changes scenario overrides. Their `settings` override those of the variant. */
export const changed = (setup: Setup, changes: Partial<Scenario>): Setup => ({
  ...setup,
  scenario: { ...setup.scenario, ...changes },
  settings: { ...setup.settings, ...changes.settings },
});

/** The reference implementation, set up for measuring: no checkers, final reads or random stalls. Default: no faults. */
export function loaded(name: keyof typeof targets, changes: Partial<Scenario> = {}): Setup {
  const target: Target = targets[name];
  const scenario = { ...usual, workload: 'register', duration: seconds(3), faults: [], checkers: [], ...changes };
  const { final: _, ...workload } = (workloads as Readonly<Record<string, Workload>>)[scenario.workload] as Workload;
  const registries = { nemeses, workloads: { [workload.name]: { ...workload, checkers: () => [] } } };
  return {
    target,
    scenario,
    settings: { ...target.reference, ...changes.settings },
    world: 'sim',
    registries,
    stalls: false,
    messages: true,
  };
}

/** Makes each node handle one request at a time, in `requestMs`. For targets that do not model capacity. */
export function withRequestCost(requestMs: number, setup: Setup): Setup {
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

/** Each client sends its next request as soon as it gets a response. */
export const closedLoop = (concurrency: number) => ({ concurrency, rate: 20_000 });

/** Times are in seconds. Default: from 1 s to the end of the load. */
export const fault = (nemesis: string, options: JsonObject, from = 1, duration = 3600): FaultRule => ({
  nemesis,
  options,
  first: seconds(from),
  lasts: seconds(duration),
});

export const onlyWrites = { readShare: 0, casShare: 0 };
export const onlyReads = { readShare: 1, operationsPerKey: 1_000_000 };

/** Makes each node export `disk_bytes`: the total size of its files whose names start with `prefix`. */
export function withDiskMetric(prefix: string, setup: Setup): Setup {
  const node: NodeFactory = (environment, variant) => {
    const { disk, metrics, timers } = environment;
    const update = (): void => {
      const files = disk.list().filter((file) => file.startsWith(prefix));
      metrics.set(
        'disk_bytes',
        sumBy(files, (file) => disk.read(file)?.length ?? 0),
      );
      timers.set('disk-metric', usual.observeEvery, update);
    };
    update();
    return (setup.target.node as NodeFactory)(environment, variant);
  };
  return { ...setup, target: { ...setup.target, node } };
}
