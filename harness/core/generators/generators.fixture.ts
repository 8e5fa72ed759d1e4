/**
 * A minimal interpreter for generator tests. It uses virtual time, and the test chooses each latency and completion.
 */

import type { Completion, Invocation, Nanos } from '../model/types.ts';
import { createRandom } from '../util/random.ts';
import type { Generator } from './generator.ts';
import { applyUpdate } from './generators.ts';

export const second: Nanos = 1_000_000_000;

export const op = (action: string): Invocation => ({ action, input: null });

export const actions = (generator: Generator, options: DriveOptions = {}): string[] =>
  drive(generator, options).operations.map(({ invocation }) => invocation.action);

interface Driven {
  readonly at: Nanos;
  readonly thread: number;
  readonly invocation: Invocation;
}

interface DriveOptions {
  readonly threads?: number;
  readonly nodes?: readonly string[];
  readonly seed?: number;
  /** How long an operation takes. */
  readonly latency?: (invocation: Invocation, thread: number) => Nanos;
  readonly completion?: (invocation: Invocation, thread: number) => Completion;
  /** Stops after this number of operations, or at this time. */
  readonly most?: number;
  readonly end?: Nanos;
}

/** Returns all generated operations, and the time at which the generator ended. */
export function drive(generator: Generator, options: DriveOptions = {}): { operations: Driven[]; doneAt?: Nanos } {
  const { threads = 3, nodes = ['n1', 'n2', 'n3'], seed = 1, most = 10_000, end = Number.MAX_SAFE_INTEGER } = options;
  const random = createRandom(seed);
  const busy = new Map<number, { invocation: Invocation; until: Nanos }>();
  const operations: Driven[] = [];
  let now = 0;
  let current = generator;
  while (now <= end && operations.length < most) {
    const free = Array.from({ length: threads }, (_, thread) => thread).filter((thread) => !busy.has(thread));
    let wake = Number.POSITIVE_INFINITY;
    if (free.length > 0) {
      const step = current.next({ now, random, free, threads, nodes });
      if (step.kind === 'done') return { operations, doneAt: now };
      if (step.kind === 'wait') {
        current = step.next;
        wake = step.until ?? wake;
        if (step.until !== undefined && step.until <= now) throw new Error(`waits until ${wake} at ${now}`);
      } else if ((step.at ?? now) > now) {
        wake = step.at as Nanos;
      } else {
        const thread = step.thread ?? random.pick(free);
        if (!free.includes(thread)) throw new Error(`thread ${thread} is not free`);
        operations.push({ at: now, thread, invocation: step.invocation });
        busy.set(thread, {
          invocation: step.invocation,
          until: now + (options.latency?.(step.invocation, thread) ?? 0),
        });
        current = step.next;
        if (options.latency !== undefined) continue;
      }
    }
    const returning = [...busy].sort(([a, x], [b, y]) => x.until - y.until || a - b)[0];
    if (returning !== undefined && returning[1].until <= wake) {
      const [thread, { invocation, until }] = returning;
      now = Math.max(now, until);
      busy.delete(thread);
      const completion = options.completion?.(invocation, thread) ?? { type: 'ok', output: null };
      current = applyUpdate(current, { invocation, completion, at: now, thread });
      continue;
    }
    if (wake === Number.POSITIVE_INFINITY) return { operations };
    now = wake;
  }
  return { operations };
}
