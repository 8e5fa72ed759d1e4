/**
 * What a worker does with the build: runs of the reference with no mutant, to learn what they come by, and runs with one, until one
 * convicts it.
 *
 * The target's code stays from one mutant to the next, for the engine runs code that it knows several times as fast. It is evaluated anew
 * where that would show: for a mutant in code that runs only once, when the module is loaded, and after one that has left something behind
 * in a module's variables.
 */
import type { Config } from '../config.ts';
import type { MutantRun } from '../core/model/mutants.ts';
import type { Node } from '../core/model/node.ts';
import type { Target } from '../core/model/target.ts';
import { messageOf } from '../core/util/errors.ts';
import { findFlaw, type Registry } from '../run/registry.ts';
import { type FullRunResult, runOnce } from '../run/run.ts';
import { circumstancesOf } from '../run/run-config.ts';
import { isInNode } from '../sim/guard.ts';
import { createSimWorld, type SimWorld, TooManyEvents } from '../sim/world.ts';
import type { BuildName } from './instrument.ts';
import { endless, idsAt, type MutantSwitch } from './switch.ts';
import { createTally, type KnownRun, type Outcome, reasonOf } from './tally.ts';

/** One run of the reference without any mutant. */
export interface Coverage {
  readonly valid: FullRunResult['valid'];
  readonly because: string;
  readonly hash: string;
  readonly events: number;
  readonly milliseconds: number;
  /** Ids of the mutants that node code came by, and of those that only other code did. */
  readonly inNodes: readonly string[];
  readonly elsewhere: readonly string[];
  /** Of those that would have changed no value in this run. */
  readonly inert: readonly string[];
}

export interface Attempted {
  readonly id: string;
  /** It is in code that runs when the target is loaded. */
  readonly isLoaded: boolean;
}

export interface Runner {
  /** Ids of the mutants in code that runs when the target is loaded. */
  load(): Promise<readonly string[]>;
  coverage(run: MutantRun): Promise<Coverage>;
  /** @param ran told after each run */
  attempt(mutant: Attempted, runs: readonly KnownRun[], ran: () => void): Promise<Outcome>;
}

export interface RunnerOptions {
  readonly target: string;
  readonly mutants: MutantSwitch;
  /** Evaluates a build anew. */
  evaluate(build: BuildName): Promise<Config>;
  registryOf(config: Config): Registry;
}

/** A run with a mutant may have more events than without, but not for ever. */
const mostTimesTheEvents = 20;

export function createRunner({ target, mutants, evaluate, registryOf }: RunnerOptions): Runner {
  /** True while a node shows its state: what it comes by then is for those who look. */
  let isShowing = false;
  let unchanged: Registry | undefined;
  /** Evaluated for an earlier mutant, which has left nothing behind. */
  let kept: Registry | undefined;

  const run = async (registry: Registry, { pattern, flaw, seed }: MutantRun, mostEvents: number) => {
    const named = findFlaw(registry, { target, pattern, flaw });
    if (named === undefined) throw new Error(`there is no flaw ${flaw} of ${pattern}`);
    let world: SimWorld | undefined;
    const result = await runOnce({
      ...circumstancesOf(named, 'fixed', 'sim'),
      ...{ seed, registries: registry, stopEarly: false },
      createWorld(options) {
        world = createSimWorld({ ...options, mostEvents });
        return world;
      },
    });
    return { result, events: world?.events() ?? 0 };
  };

  /** Without the mutant, the run that was its last goes as it went before there was any. */
  const isAsBefore = async (registry: Registry, known: KnownRun): Promise<boolean> => {
    const { result } = await run(registry, known, known.events + 1);
    return result.hash === known.hash;
  };

  const load = async (): Promise<Registry> => {
    const registry = registryOf(await evaluate('coverage'));
    const watched = watch(registry.targets[target] as Target, (showing) => {
      isShowing = showing;
    });
    return { ...registry, targets: { ...registry.targets, [target]: watched } };
  };

  return {
    async load() {
      const places = new Set<string>();
      mutants.listen((place) => places.add(place));
      unchanged = await load();
      mutants.listen(undefined);
      return [...places].flatMap(idsAt);
    },
    async coverage(asked) {
      unchanged ??= await load();
      const inNodes = new Set<string>();
      const elsewhere = new Set<string>();
      mutants.listen((place) => (isInNode() && !isShowing ? inNodes : elsewhere).add(place));
      const { result, events } = await run(unchanged, asked, Number.POSITIVE_INFINITY);
      const inert = mutants.inert();
      mutants.listen(undefined);
      return {
        ...{ valid: result.valid, because: reasonOf(result), hash: result.hash ?? '', events },
        ...{ milliseconds: result.milliseconds, inNodes: [...inNodes].flatMap(idsAt), inert },
        elsewhere: [...elsewhere].filter((place) => !inNodes.has(place)).flatMap(idsAt),
      };
    },
    async attempt({ id, isLoaded }, runs, ran) {
      const tally = createTally();
      let last: KnownRun | undefined;
      let registry = isLoaded ? undefined : (kept ?? registryOf(await evaluate('mutants')));
      if (!isLoaded) kept = undefined;
      mutants.choose(id);
      try {
        registry ??= registryOf(await evaluate('mutants'));
        for (last of runs) {
          mutants.restart();
          const { result } = await run(registry, last, last.events * mostTimesTheEvents + 10_000);
          ran();
          if (mutants.isEndless()) throw new Error(endless);
          if (tally.add(last, result)) break;
        }
      } catch (error) {
        // A run that breaks is seen by whoever runs it.
        const isEndless = mutants.isEndless() || error instanceof TooManyEvents;
        tally.broke(last, isEndless ? 'timed-out' : 'convicted', `the run broke: ${messageOf(error)}`);
        registry = undefined;
      } finally {
        mutants.choose(undefined);
      }
      if (!isLoaded && registry !== undefined && last !== undefined && (await isAsBefore(registry, last)))
        kept = registry;
      return tally.outcome();
    },
  };
}

/** The target with nodes that say when they are asked what they show. */
const watch = (target: Target, showing: (is: boolean) => void): Target => ({
  ...target,
  ...(target.node === undefined
    ? {}
    : {
        node: (environment, variant) => {
          const node = (target.node as NonNullable<Target['node']>)(environment, variant);
          const { control, inspectChanged } = node;
          const show = <T>(ask: () => T): T => {
            showing(true);
            try {
              return ask();
            } finally {
              showing(false);
            }
          };
          return {
            start: () => node.start(),
            onMessage: (from, body) => node.onMessage(from, body),
            onRequest: (body, reply) => node.onRequest(body, reply),
            ...(control === undefined ? {} : { control: (body) => control.call(node, body) }),
            ...(inspectChanged && { inspectChanged: () => show(() => inspectChanged.call(node)) }),
            inspect: () => show(() => node.inspect()),
          } satisfies Node;
        },
      }),
});
