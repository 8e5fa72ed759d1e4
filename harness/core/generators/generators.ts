/**
 * Generator combinators, modeled on `jepsen.generator`. Those for threads, keys and nodes are in `generators-by-thread.ts`.
 *
 * All of them are immutable: each step returns a new generator. So a generator can be asked twice, kept or discarded, and
 * the same random draws give the same steps.
 */

import { sumBy } from 'es-toolkit';
import type { Invocation, Nanos } from '../model/types.ts';
import { type Duration, toNanos } from '../util/duration.ts';
import type { Random } from '../util/random.ts';
import type { Completed, Generator, GeneratorContext, Step } from './generator.ts';

// ————— Operations

/** Generates no operations. */
export const nothing: Generator = { next: () => ({ kind: 'done' }) };

/** Generates one operation. */
export const once = (invocation: Invocation): Generator => ({
  next: () => ({ kind: 'invoke', invocation, next: nothing }),
});

/** Generates the given operations in order. */
export const fromList = (invocations: readonly Invocation[]): Generator => concat(...invocations.map(once));

/** Calls `make` for each operation, forever. `make` must be pure, except for its use of the context's `random`. */
export function repeat(make: (context: GeneratorContext) => Invocation): Generator {
  const forever: Generator = {
    next: (context) => ({ kind: 'invoke', invocation: make(context), next: forever }),
  };
  return forever;
}

/** Changes each operation, for example to add a key. The inner generator's `update` receives the original operation. */
export function transform(change: (invocation: Invocation) => Invocation, generator: Generator): Generator {
  return transforming(change, generator, new Map());
}

function transforming(
  change: (invocation: Invocation) => Invocation,
  inner: Generator,
  originals: ReadonlyMap<Invocation, Invocation>,
): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return step;
      if (step.kind === 'wait') return { ...step, next: transforming(change, step.next, originals) };
      const changed = change(step.invocation);
      const next = transforming(change, step.next, new Map(originals).set(changed, step.invocation));
      return { ...step, invocation: changed, next };
    },
    update(event) {
      const original = originals.get(event.invocation);
      if (original === undefined) return this;
      const rest = new Map(originals);
      rest.delete(event.invocation);
      return transforming(change, applyUpdate(inner, { ...event, invocation: original }), rest);
    },
  };
}

/**
 * Takes each operation from a randomly chosen generator, by weight, until all are done. If the chosen generator waits, the
 * whole mix waits, which keeps the weights exact. So apply a rate to the mix, not to its parts.
 */
export function mix(...parts: readonly (readonly [weight: number, generator: Generator])[]): Generator {
  return mixing(parts, undefined);
}

function mixing(parts: readonly (readonly [number, Generator])[], drawn: number | undefined): Generator {
  const replaced = (index: number, generator: Generator): (readonly [number, Generator])[] =>
    parts.with(index, [parts[index]?.[0] ?? 0, generator]);
  return {
    next(context) {
      if (parts.length === 0) return { kind: 'done' };
      const index = drawn ?? drawByWeight(parts, context.random);
      const step = (parts[index] as readonly [number, Generator])[1].next(context);
      if (step.kind === 'done') return mixing(parts.toSpliced(index, 1), undefined).next(context);
      return { ...step, next: mixing(replaced(index, step.next), step.kind === 'wait' ? index : undefined) };
    },
    update: (event) =>
      mixing(
        parts.map(([weight, generator]) => [weight, applyUpdate(generator, event)] as const),
        drawn,
      ),
  };
}

function drawByWeight(parts: readonly (readonly [number, Generator])[], random: Random): number {
  let left = random.unit() * sumBy(parts, ([weight]) => weight);
  for (let index = 0; index < parts.length - 1; index++) {
    left -= parts[index]?.[0] ?? 0;
    if (left < 0) return index;
  }
  return parts.length - 1;
}

// ————— Rates

/**
 * Paces a generator at about `rate` operations per second across all threads, with gaps uniform between zero and twice the
 * mean. This is a closed loop: it does not catch up after all threads were busy.
 */
export const stagger = (rate: number, generator: Generator): Generator =>
  paced({ gap: (random) => Math.round((random.unit() * 2e9) / rate), after: (_due, now) => now }, generator);

/**
 * Paces a generator as a Poisson process of `rate` operations per second, regardless of latency. Clients are added as
 * needed. At the client limit, operations queue up, and the history records when each was due.
 */
export const openLoop = (rate: number, generator: Generator): Generator =>
  paced({ gap: (random) => Math.round(random.exponential(1e9 / rate)), after: (due) => due, open: true }, generator);

/** Spaces operations exactly `interval` apart, starting immediately. It catches up after a late operation. */
export function delay(interval: Duration, generator: Generator): Generator {
  const gap = toNanos(interval, 'delay');
  return paced({ gap: () => gap, after: (due) => due }, generator, undefined, true);
}

interface Pace {
  gap(random: Random): Nanos;
  /** The start of the next gap: when the last operation was due, or when it was invoked. */
  after(due: Nanos, now: Nanos): Nanos;
  /** Operations arrive even if no client is idle. */
  readonly open?: boolean;
}

/** This is on the hot path of nearly every run, so it avoids object spreads for invocations. */
function paced(pace: Pace, inner: Generator, due?: Nanos, immediately = false): Generator {
  return {
    next(context): Step {
      const { now, random } = context;
      const time = due ?? (immediately ? now : now + pace.gap(random));
      if (time > now) return { kind: 'wait', until: time, open: pace.open, next: paced(pace, inner, time) };
      const step = inner.next(context);
      if (step.kind === 'done') return step;
      if (step.kind === 'wait') return { ...step, next: paced(pace, step.next, time) };
      const { invocation, at, thread } = step;
      const following = pace.after(time, at ?? now) + pace.gap(random);
      const arrived = pace.open ? time : step.due;
      return { kind: 'invoke', invocation, at, thread, due: arrived, next: paced(pace, step.next, following) };
    },
    update(event) {
      const next = applyUpdate(inner, event);
      return next === inner ? this : paced(pace, next, due, immediately);
    },
  };
}

// ————— Ends

/** Ends a generator after `count` operations. */
export function limit(count: number, generator: Generator): Generator {
  return {
    next(context) {
      if (count <= 0) return { kind: 'done' };
      const step = generator.next(context);
      if (step.kind === 'done') return step;
      return { ...step, next: limit(step.kind === 'invoke' ? count - 1 : count, step.next) };
    },
    update: (event) => limit(count, applyUpdate(generator, event)),
  };
}

/** Ends a generator `duration` after it is first asked for an operation. */
export function timeLimit(duration: Duration, generator: Generator): Generator {
  const nanos = toNanos(duration, 'timeLimit');
  return {
    next: (context) => timeLimited(context.now + nanos, generator).next(context),
    update: (event) => timeLimit(nanos, applyUpdate(generator, event)),
  };
}

function timeLimited(end: Nanos, generator: Generator): Generator {
  return {
    next(context) {
      if (context.now >= end) return { kind: 'done' };
      const step = generator.next(context);
      if (step.kind === 'done') return step;
      if (step.kind === 'invoke') {
        if ((step.at ?? context.now) >= end) return { kind: 'wait', until: end, next: nothing };
        return { ...step, next: timeLimited(end, step.next) };
      }
      return { ...step, until: Math.min(step.until ?? end, end), next: timeLimited(end, step.next) };
    },
    update: (event) => timeLimited(end, applyUpdate(generator, event)),
  };
}

// ————— Order

/** Runs generators in order. Each starts when the previous one is done, even if its last operations are still in flight. */
export function concat(...parts: readonly Generator[]): Generator {
  return {
    next(context) {
      for (let index = 0; index < parts.length; index++) {
        const step = (parts[index] as Generator).next(context);
        if (step.kind !== 'done') return { ...step, next: concat(step.next, ...parts.slice(index + 1)) };
      }
      return { kind: 'done' };
    },
    update(event) {
      const [first, ...rest] = parts;
      return first === undefined ? this : concat(applyUpdate(first, event), ...rest);
    },
  };
}

/** Like `concat`, but each generator starts only after all earlier operations have completed. */
export function phases(...parts: readonly Generator[]): Generator {
  return {
    next(context): Step {
      const [first, ...rest] = parts;
      if (first === undefined) return { kind: 'done' };
      const step = first.next(context);
      if (step.kind !== 'done') return { ...step, next: phases(step.next, ...rest) };
      if (rest.length === 0) return step;
      if (context.free.length < context.threads) return { kind: 'wait', next: phases(nothing, ...rest) };
      return phases(...rest).next(context);
    },
    update(event) {
      const [first, ...rest] = parts;
      return first === undefined ? this : phases(applyUpdate(first, event), ...rest);
    },
  };
}

/** Waits for `duration`, then ends. Use it as a pause in `concat` or `phases`. */
export function sleep(duration: Duration): Generator {
  const nanos = toNanos(duration, 'sleep');
  return { next: ({ now }) => sleepingUntil(now + nanos, now) };
}

const sleepingUntil = (end: Nanos, now: Nanos): Step =>
  now >= end
    ? { kind: 'done' }
    : { kind: 'wait', until: end, next: { next: (context) => sleepingUntil(end, context.now) } };

/** Passes a completion to a generator, and returns the generator to continue with. */
export const applyUpdate = (generator: Generator, event: Completed): Generator =>
  generator.update?.(event) ?? generator;
