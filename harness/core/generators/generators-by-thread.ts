/**
 * Combinators that divide operations by thread, key or node, and `untilOk` for final reads.
 *
 * A generator that is confined to some threads sees only those, numbered from 0. So confinements can be nested, and
 * `phases` inside one waits only for its own threads.
 */

import type { Invocation, Nanos, NodeId } from '../model/types.ts';
import { type Duration, toNanos } from '../util/duration.ts';
import type { Completed, Generator, GeneratorContext, Step } from './generator.ts';
import { applyUpdate, nothing, transform } from './generators.ts';

/** Takes each operation from the generator that is ready first, breaking ties at random. Ends when all are done. */
export function any(...parts: readonly Generator[]): Generator {
  return {
    next(context): Step {
      const steps = parts.map((part) => part.next(context));
      const ready = steps.flatMap((step, index) => (isReady(step, context.now) ? [index] : []));
      const chosen = ready.length > 0 ? context.random.pick(ready) : soonest(steps);
      if (chosen === undefined) return { kind: 'done' };
      // An invocation that was not chosen is discarded, so its generator does not advance.
      const kept = steps.map((step, index) => {
        if (step.kind === 'done') return nothing;
        return step.kind === 'wait' || index === chosen ? step.next : (parts[index] as Generator);
      });
      const next = any(...kept.filter((part) => part !== nothing));
      const step = steps[chosen] as Exclude<Step, { kind: 'done' }>;
      return { ...step, next };
    },
    update: (event) => any(...parts.map((part) => applyUpdate(part, event))),
  };
}

const isReady = (step: Step, now: Nanos): boolean => step.kind === 'invoke' && (step.at ?? now) <= now;

/** The index of the earliest step. A wait for a completion has no time and comes last. */
function soonest(steps: readonly Step[]): number | undefined {
  let best: number | undefined;
  let bestTime = Number.POSITIVE_INFINITY;
  steps.forEach((step, index) => {
    if (step.kind === 'done') return;
    const time = (step.kind === 'invoke' ? step.at : step.until) ?? Number.POSITIVE_INFINITY;
    if (best !== undefined && time >= bestTime) return;
    best = index;
    bestTime = time;
  });
  return best;
}

/** Confines a generator to the threads that `admits` accepts. It ends if there are none. */
export function onThreads(admits: (thread: number) => boolean, generator: Generator): Generator {
  return {
    next(context): Step {
      const inside = confine(context, admits);
      if (inside.threads.length === 0) return { kind: 'done' };
      if (inside.context.free.length === 0) return { kind: 'wait', next: this };
      const step = generator.next(inside.context);
      if (step.kind === 'done') return step;
      const next = onThreads(admits, step.next);
      return step.kind === 'wait' ? { ...step, next } : { ...step, thread: threadOf(step, inside), next };
    },
    update: (event) =>
      onThreads(admits, admits(event.thread) ? applyUpdate(generator, insideOf(event, admits)) : generator),
  };
}

interface Confinement {
  /** The outer thread numbers, in ascending order. The index is the inner number. */
  readonly threads: readonly number[];
  readonly context: GeneratorContext;
}

function confine(context: GeneratorContext, admits: (thread: number) => boolean): Confinement {
  const threads: number[] = [];
  const free: number[] = [];
  for (let thread = 0; thread < context.threads; thread++) {
    if (!admits(thread)) continue;
    if (context.free.includes(thread)) free.push(threads.length);
    threads.push(thread);
  }
  return { threads, context: { ...context, free, threads: threads.length } };
}

const threadOf = (step: { readonly thread?: number | undefined }, { threads, context }: Confinement): number =>
  threads[step.thread ?? context.random.pick(context.free)] as number;

function insideOf(event: Completed, admits: (thread: number) => boolean): Completed {
  let thread = 0;
  for (let other = 0; other < event.thread; other++) if (admits(other)) thread++;
  return { ...event, thread };
}

/**
 * Reserves a number of threads for each generator, and gives the remaining threads to `rest`.
 *
 * @example
 * reserve([[2, reads], [3, writes]], cas);
 */
export function reserve(
  shares: readonly (readonly [threads: number, generator: Generator])[],
  rest: Generator,
): Generator {
  let first = 0;
  const parts = shares.map(([threads, generator]) => {
    const [from, to] = [first, first + threads];
    first = to;
    return onThreads((thread) => thread >= from && thread < to, generator);
  });
  const reserved = first;
  return any(
    ...parts,
    onThreads((thread) => thread >= reserved, rest),
  );
}

/** Runs a separate generator on each thread. */
export const eachThread = (make: (thread: number) => Generator): Generator => ({
  next: (context) =>
    any(
      ...Array.from({ length: context.threads }, (_, thread) => onThreads((other) => other === thread, make(thread))),
    ).next(context),
});

/** Runs a separate generator for each node, on any thread, and sends its operations to that node. Useful for final reads. */
export const eachNode = (make: (node: NodeId) => Generator): Generator => ({
  next: (context) =>
    any(...context.nodes.map((node) => transform((invocation) => ({ ...invocation, node }), make(node)))).next(context),
});

/** Options of `independent`. */
export interface IndependentOptions {
  /** The keys, in order. Each is used once. */
  readonly keys: readonly string[];
  /** The number of threads that work on one key. Default: all threads work on all keys. */
  readonly threadsPerKey?: number;
}

/**
 * Runs a separate generator for each key and tags its operations with the key, so that each key has its own history, as in
 * `jepsen.independent`. With `threadsPerKey`, each group of threads finishes one key and then takes the next unused one.
 */
export function independent(options: IndependentOptions, make: (key: string) => Generator): Generator {
  const { keys, threadsPerKey } = options;
  const forKey = (key: string): Generator => transform((invocation) => ({ ...invocation, key }), make(key));
  if (threadsPerKey === undefined) return any(...keys.map(forKey));
  return {
    next(context) {
      const groups = Math.max(1, Math.floor(context.threads / threadsPerKey));
      return inGroups({ size: threadsPerKey, forKey }, new Array(groups).fill(undefined), keys).next(context);
    },
  };
}

interface Groups {
  readonly size: number;
  forKey(key: string): Generator;
}

function inGroups(groups: Groups, working: readonly (Generator | undefined)[], keys: readonly string[]): Generator {
  const admits = (group: number) => (thread: number) => Math.floor(thread / groups.size) === group;
  return {
    next(context): Step {
      const current = [...working];
      let left = keys;
      let wait = Number.POSITIVE_INFINITY;
      let waiting = false;
      // A fixed order would starve the last group.
      for (const group of context.random.shuffle(current.map((_, index) => index))) {
        const inside = confine(context, admits(group));
        while (current[group] !== undefined || left.length > 0) {
          if (inside.context.free.length === 0) {
            waiting = true;
            break;
          }
          const generator = current[group] ?? groups.forKey(left[0] as string);
          if (current[group] === undefined) left = left.slice(1);
          const step = generator.next(inside.context);
          current[group] = step.kind === 'done' ? undefined : step.next;
          if (step.kind === 'done') continue;
          if (step.kind === 'invoke') {
            return { ...step, thread: threadOf(step, inside), next: inGroups(groups, current, left) };
          }
          waiting = true;
          wait = Math.min(wait, step.until ?? wait);
          break;
        }
      }
      if (!waiting) return { kind: 'done' };
      return { kind: 'wait', ...(Number.isFinite(wait) ? { until: wait } : {}), next: inGroups(groups, current, left) };
    },
    update(event) {
      const group = Math.floor(event.thread / groups.size);
      const generator = working[group];
      if (generator === undefined) return this;
      return inGroups(groups, working.with(group, applyUpdate(generator, insideOf(event, admits(group)))), keys);
    },
  };
}

/** Options of `untilOk`. */
export interface UntilOkOptions {
  /** The maximum number of attempts. */
  readonly attempts: number;
  /** How long to wait after an attempt that was not ok. */
  readonly pause: Duration;
}

/** Repeats an operation, one attempt at a time, until it is ok or no attempts remain. Every attempt is in the history. */
export const untilOk = (invocation: Invocation, { attempts, pause }: UntilOkOptions): Generator =>
  trying({ invocation, pause: toNanos(pause, 'pause') }, attempts, { kind: 'idle', notBefore: 0 });

type Trying =
  { readonly kind: 'idle'; readonly notBefore: Nanos } | { readonly kind: 'pending'; readonly thread: number };

function trying(
  plan: { readonly invocation: Invocation; readonly pause: Nanos },
  left: number,
  state: Trying,
): Generator {
  return {
    next({ now, free, random }): Step {
      if (state.kind === 'pending') return { kind: 'wait', next: this };
      if (left <= 0) return { kind: 'done' };
      if (now < state.notBefore) return { kind: 'wait', until: state.notBefore, next: this };
      // A thread has one operation at a time, so choosing it here identifies the completion.
      const thread = random.pick(free);
      return {
        kind: 'invoke',
        invocation: plan.invocation,
        thread,
        next: trying(plan, left - 1, { kind: 'pending', thread }),
      };
    },
    update({ thread, completion, at }) {
      if (state.kind !== 'pending' || state.thread !== thread) return this;
      if (completion.type === 'ok') return nothing;
      return trying(plan, left, { kind: 'idle', notBefore: at + plan.pause });
    },
  };
}
