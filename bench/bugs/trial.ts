/** Runs a mechanism that has a bug like `pitchpole run <mechanism> --variant fixed`, and finds out what detects the bug. */
import { buildRegistry, type Registry } from '../../controller/build-registry.ts';
import { selectPatterns } from '../../controller/lookup.ts';
import { runSuite } from '../../controller/suite/suite.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { createStore } from '../../harness/histories/store.ts';
import type { Planned } from '../../harness/loop/workers/task.ts';
import type { TestNames } from '../../harness/run/registry.ts';
import { runOnce } from '../../harness/run/run.ts';
import { type Overrides, runConfigOf } from '../../harness/run/run-config.ts';
import { findTest, testUnder } from '../../targets/catalogue/find-test.ts';
import type { Finding, RunResult, TestResult } from '../../targets/catalogue/results.ts';
import { targets } from '../../targets/index.ts';
import { observeChecks } from '../../targets/mutate/checks.ts';

/** From best to worst. `visible` and `white-box` are finds, for which `pitchpole run` exits with code 1. */
const ranking = ['visible', 'white-box', 'error', 'inconclusive', 'missed'] as const;

export interface Outcome {
  readonly kind: (typeof ranking)[number];
  /** The checker and the run that found the bug, or the reason why nothing did. */
  readonly because: string;
}

export const isFound = ({ kind }: Outcome): boolean => kind === 'visible' || kind === 'white-box';

export interface Trial {
  readonly mechanism: string;
  /** The registry in which the mechanism has the bug. */
  readonly registry: Registry;
  readonly baseSeed: number;
  readonly seeds: number;
  readonly overrides: Overrides;
  /** Receives the histories. */
  readonly folder: string;
}

const untouched = buildRegistry({}, targets);

export async function tryBug(trial: Trial): Promise<Outcome> {
  // The suite takes one scenario after another, but most bugs fail the first seed of some scenario.
  const first = await search({ ...trial, seeds: 1 });
  return first.kind === 'visible' ? first : search(trial);
}

/** Stops at the first failure that clients can see. After a white-box failure it goes on, because one may still follow. */
async function search(trial: Trial): Promise<Outcome> {
  const { mechanism, registry, folder, ...options } = trial;
  const stop = new AbortController();
  let best: Outcome = { kind: 'missed', because: 'every run passed' };
  const rankOf = ({ kind }: Outcome): number => ranking.indexOf(kind);
  const examine = async ({ pattern, tests }: Finding): Promise<void> => {
    for (const finding of tests) {
      if (stop.signal.aborted) return;
      const outcome = await outcomeOf(
        trial,
        { target: mechanism, pattern: pattern.id, test: finding.test.name },
        finding,
      );
      if (outcome === undefined || rankOf(outcome) >= rankOf(best)) continue;
      best = { ...outcome, because: `${outcome.because} (${pattern.id} ${finding.test.name})` };
      if (best.kind === 'visible') stop.abort();
    }
  };
  let examined = Promise.resolve();
  await runSuite({
    ...options,
    patterns: selectPatterns(registry, [mechanism], undefined).map((chosen) => ({
      ...chosen,
      // A brief run only records less for the report, except that it would sample the fault matrix.
      brief: chosen.pattern.isGenerated !== true,
    })),
    world: 'sim',
    flags: { variant: 'fixed', workers: 0 },
    registry,
    registryUrl: '',
    store: createStore(folder, 'run'),
    version: '',
    environment: {},
    signal: stop.signal,
    finding(finding) {
      examined = examined.then(() => examine(finding));
    },
  });
  await examined;
  return best;
}

async function outcomeOf(trial: Trial, names: TestNames, finding: TestResult): Promise<Outcome | undefined> {
  const { outcome: result, because, shown: fixed, failedSeeds } = finding;
  if (result === 'PASS') return undefined;
  if (result === 'ERROR') return { kind: 'error', because };
  if (result === 'INCONCLUSIVE') return { kind: 'inconclusive', because };
  const others = failedSeeds.filter((seed) => seed !== fixed?.seed).map((seed) => ({ seed }));
  let first: Outcome | undefined;
  for (const plan of fixed === undefined ? others : [fixed, ...others]) {
    const outcome = await classify(trial, names, plan);
    if (outcome.kind === 'visible') return outcome;
    first ??= outcome;
  }
  return first ?? { kind: 'error', because };
}

/** Repeats a failed run with and without the bug, and decides like `pitchpole mutate` whether clients can see the failure. */
async function classify(
  { registry, overrides }: Trial,
  names: TestNames,
  { seed, schedule }: Planned,
): Promise<Outcome> {
  const repeat = async (registries: Registry) => {
    const named = findTest(registries, names);
    assert(named !== undefined, 'a bug leaves the patterns as they are');
    // Only a run with a crash point has a schedule of its own, and the suite counts that as other faults.
    const changes = schedule === undefined ? overrides : { ...overrides, otherFaults: true };
    const config = runConfigOf({ ...named, test: testUnder(overrides, named.test) }, 'sim', changes);
    const checks = observeChecks({ ...config, seed, registries, ...defined({ schedule }) });
    return { checks, run: await runOnce(checks.options) };
  };
  const fails = ({ valid, signal }: RunResult): boolean => valid === 'invalid' || signal !== undefined;
  const outcome = (kind: Outcome['kind'], what: string): Outcome => ({
    kind,
    because: `${what}, seed ${seedText(seed)}`,
  });

  const control = await repeat(untouched);
  if (fails(control.run)) return outcome('error', 'the run also fails without the bug');
  const { checks, run } = await repeat(registry);
  if (!fails(run)) return outcome('error', 'the run passed when it was repeated');
  if (run.valid !== 'invalid') return outcome('white-box', 'an alert fired');
  const { detectedBy, because } = checks.failureOf(run, control.checks.artifacts(control.run.history));
  // The bundler does not check names, so a misspelled edit fails only at run time.
  if (because.includes('ReferenceError')) return outcome('error', because);
  const isVisible = detectedBy === 'client-checker' || run.anomalies.includes('node-crashed');
  return outcome(isVisible ? 'visible' : 'white-box', because);
}
