/**
 * Executes a worker's tasks: coverage runs of the unmodified code, and runs with a mutant until one detects it.
 *
 * The target's modules are reused between mutants, because JIT-compiled code is several times faster. They are evaluated
 * again for a mutant in load-time code, and after a mutant that left state behind in module variables.
 */

import type { Node } from '../../harness/core/model/node.ts';
import { hasNodeCode } from '../../harness/core/model/target-kinds.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { messageWithHint } from '../../harness/core/util/errors.ts';
import { type FullRunResult, runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { isInNode } from '../../harness/worlds/sim/guard.ts';
import { createSimWorld, type SimWorld, TooManyEvents } from '../../harness/worlds/sim/world.ts';
import type { Definitions } from '../catalogue/definitions.ts';
import { findTest, type Registry } from '../catalogue/find-test.ts';
import type { Target } from '../catalogue/flaws.ts';
import { withoutSignal } from '../catalogue/tests.ts';
import { type Checks, observeChecks } from './checks.ts';
import type { BuildName } from './instrument.ts';
import type { MutantRun } from './results.ts';
import { endless, idsAt, type MutantSwitch } from './switch.ts';
import { createTally, type KnownRun, type Outcome, type Trial } from './tally.ts';

/** One run of the reference without any mutant. */
export interface Coverage {
  readonly valid: FullRunResult['valid'];
  readonly because: string;
  readonly hash: string;
  readonly events: number;
  readonly milliseconds: number;
  /** The IDs of the mutants covered inside node handlers. */
  readonly inNodes: readonly string[];
  /** The IDs of the mutants covered only by other code. */
  readonly elsewhere: readonly string[];
  /** The IDs of the mutants that would have changed no value in this run. */
  readonly inert: readonly string[];
  /** See `Checks.artifacts`. */
  readonly artifacts: readonly string[];
  /** The exception of a checker, rule or invariant. */
  readonly error?: string;
}

export interface Attempted {
  readonly id: string;
  /** The mutant is in code that executes at load time. */
  readonly isLoaded: boolean;
  /** The artifacts of all coverage runs. */
  readonly artifacts: readonly string[];
}

export interface Runner {
  /** Returns the IDs of the mutants in code that executes at load time. */
  load(): Promise<readonly string[]>;
  coverage(run: MutantRun): Promise<Coverage>;
  /** @param onRun called after each run */
  attempt(mutant: Attempted, runs: readonly KnownRun[], onRun: () => void): Promise<Outcome>;
}

export interface RunnerOptions {
  readonly target: string;
  readonly mutants: MutantSwitch;
  /** Evaluates a fresh copy of a build. */
  evaluate(build: BuildName): Promise<Definitions>;
  registryOf(config: Definitions): Registry;
}

/** A run with a mutant counts as endless if it has this many times the events of the original run. */
const maxEventsFactor = 20;

export function createRunner({ target, mutants, evaluate, registryOf }: RunnerOptions): Runner {
  /** True during `inspect`. Code covered there is diagnostic, not node code. */
  let isInspecting = false;
  let unchanged: Registry | undefined;
  /** The modules that the previous mutant used, if it left no state behind. */
  let reusable: Registry | undefined;

  const prepare = (registry: Registry, { pattern, flaw, seed }: MutantRun): Checks => {
    const named = findTest(registry, { target, pattern, test: flaw });
    if (named === undefined) throw new Error(`there is no flaw ${flaw} of ${pattern}`);
    // A signal has no effect on the verdict.
    const config = runConfigOf({ ...named, test: withoutSignal(named.test) }, 'sim');
    return observeChecks({ ...config, seed, registries: registry, stopEarly: false });
  };

  const runMutant = async (registry: Registry, known: KnownRun, artifacts: readonly string[]): Promise<Trial> => {
    const checks = prepare(registry, known);
    mutants.restart();
    const trial = await run(checks, known.events * maxEventsFactor + 10_000).then(({ result }): Trial => {
      const differs = result.hash !== known.hash;
      if (result.valid === 'valid') return { result: 'passed', differs };
      if (result.valid === 'unknown') return { result: 'inconclusive', because: reasonOf(result), differs };
      const { detectedBy, because } = checks.failureOf(result, artifacts);
      return { result: detectedBy, because, differs };
    }, abortedTrial);
    if (mutants.isEndless()) return { result: 'hang', because: endless, differs: true };
    const error = checks.error();
    return error === undefined ? trial : { result: 'error', because: error, differs: trial.differs };
  };

  /** Repeats a run without the mutant. The original hash shows that the mutant left no state behind. */
  const isClean = (registry: Registry, known: KnownRun): Promise<boolean> =>
    run(prepare(registry, known), known.events + 1).then(
      ({ result }) => result.hash === known.hash,
      () => false,
    );

  const load = async (): Promise<Registry> => {
    const registry = registryOf(await evaluate('coverage'));
    const watched = trackInspection(registry.targets[target] as Target, (inspecting) => {
      isInspecting = inspecting;
    });
    return { ...registry, targets: { ...registry.targets, [target]: watched } };
  };

  return {
    async load() {
      const sites = new Set<string>();
      mutants.listen((site) => sites.add(site));
      unchanged = await load();
      mutants.listen(undefined);
      return [...sites].flatMap(idsAt);
    },
    async coverage(request) {
      unchanged ??= await load();
      const inNodes = new Set<string>();
      const elsewhere = new Set<string>();
      mutants.listen((site) => (isInNode() && !isInspecting ? inNodes : elsewhere).add(site));
      const checks = prepare(unchanged, request);
      const { result, events } = await run(checks, Number.POSITIVE_INFINITY);
      const inert = mutants.inert();
      mutants.listen(undefined);
      return {
        valid: result.valid,
        because: reasonOf(result),
        hash: result.hash ?? '',
        events,
        milliseconds: result.milliseconds,
        inNodes: [...inNodes].flatMap(idsAt),
        inert,
        elsewhere: [...elsewhere].filter((site) => !inNodes.has(site)).flatMap(idsAt),
        artifacts: result.valid === 'valid' ? checks.artifacts(result.history) : [],
        ...defined({ error: checks.error() }),
      };
    },
    async attempt({ id, isLoaded, artifacts }, runs, onRun) {
      const tally = createTally();
      let last: KnownRun | undefined;
      let registry = isLoaded ? undefined : (reusable ?? registryOf(await evaluate('mutants')));
      if (!isLoaded) reusable = undefined;
      mutants.choose(id);
      try {
        try {
          registry ??= registryOf(await evaluate('mutants'));
        } catch (error) {
          tally.add(undefined, { ...abortedTrial(error), result: mutants.isEndless() ? 'hang' : 'aborted' });
          return tally.outcome();
        }
        for (const known of runs) {
          const trial = await runMutant(registry, known, artifacts);
          onRun();
          // Modules are not reused after a run that was cut short.
          last = trial.result === 'hang' || trial.result === 'aborted' ? undefined : known;
          if (tally.add(known, trial)) break;
        }
      } finally {
        mutants.choose(undefined);
      }
      if (!isLoaded && last !== undefined && (await isClean(registry, last))) reusable = registry;
      return tally.outcome();
    },
  };
}

async function run({ options }: Checks, mostEvents: number) {
  let world: SimWorld | undefined;
  const result = await runOnce({
    ...options,
    createWorld(worldOptions) {
      world = createSimWorld({ ...worldOptions, mostEvents });
      return world;
    },
  });
  return { result, events: world?.events() ?? 0 };
}

/** `pitchpole run` would report the aborted run, so it counts as a detection. */
const abortedTrial = (error: unknown): Trial => ({
  result: error instanceof TooManyEvents ? 'hang' : 'aborted',
  because: `the run aborted: ${messageWithHint(error)}`,
  differs: true,
});

/** The checker and anomalies of a failed run, or the reason why a run is inconclusive. */
function reasonOf({ valid, verdicts, doubts }: FullRunResult): string {
  const worst = verdicts.find((verdict) => verdict.valid === valid);
  if (valid !== 'invalid') return doubts[0] ?? worst?.summary ?? '';
  const names = new Set(worst?.anomalies.map(({ name }) => name));
  return `${worst?.checker}: ${[...names].join(', ')}`;
}

/** Wraps the target's nodes to report when `inspect` or `inspectChanged` is executing. */
const trackInspection = (target: Target, setInspecting: (value: boolean) => void): Target => ({
  ...target,
  ...(!hasNodeCode(target)
    ? {}
    : {
        node: (environment, variant) => {
          const node = (target.node as NonNullable<Target['node']>)(environment, variant);
          const { control, inspectChanged } = node;
          const tracked = <T>(inspect: () => T): T => {
            setInspecting(true);
            try {
              return inspect();
            } finally {
              setInspecting(false);
            }
          };
          return {
            start: () => node.start(),
            onMessage: (from, body) => node.onMessage(from, body),
            onRequest: (body, reply) => node.onRequest(body, reply),
            ...(control === undefined ? {} : { control: (body) => control.call(node, body) }),
            ...(inspectChanged && { inspectChanged: () => tracked(() => inspectChanged.call(node)) }),
            inspect: () => tracked(() => node.inspect()),
          } satisfies Node;
        },
      }),
});
