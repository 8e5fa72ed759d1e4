/** Runs a generator against stubbed completions, one operation at a time, to test what a workload invokes. */
import type { Generator } from '../../harness/core/generators/generator.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Completion, Invocation, JsonObject, Nanos } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';

export const planOf = (options: JsonObject = {}, rest: Partial<WorkloadPlan> = {}): WorkloadPlan => ({
  duration: 10_000_000_000,
  rate: 100,
  random: createRandom(1),
  nodes: ['n1', 'n2', 'n3'],
  roles: { n1: 'replica', n2: 'replica', n3: 'replica' },
  options,
  ...rest,
});

export interface Driven {
  readonly invocation: Invocation;
  readonly thread: number | undefined;
  readonly at: Nanos;
}

interface DriveOptions {
  readonly seed?: number;
  readonly threads?: number;
  /** The maximum number of operations. */
  readonly count: number;
  readonly answer?: (invocation: Invocation, index: number, at: Nanos) => Completion;
}

/** Returns the invocations. Each operation takes 1 ms. */
export function drive(generator: Generator, options: DriveOptions): readonly Driven[] {
  const { seed = 1, threads = 4, count, answer = () => ({ type: 'ok', output: null }) } = options;
  const random = createRandom(seed);
  const free = Array.from({ length: threads }, (_, thread) => thread);
  const driven: Driven[] = [];
  let current = generator;
  let now = 0;
  while (driven.length < count) {
    const step = current.next({ now, random, free, threads, nodes: ['n1', 'n2', 'n3'] });
    if (step.kind === 'done') break;
    current = step.next;
    if (step.kind === 'wait') {
      if (step.until === undefined) throw new Error('the generator waits, but no operation is in flight');
      now = step.until;
      continue;
    }
    const at = step.at ?? now;
    const { invocation } = step;
    const completion = answer(invocation, driven.length, at);
    driven.push({ invocation, thread: step.thread, at });
    now = at + 1_000_000;
    current = current.update?.({ invocation, completion, at: now, thread: step.thread ?? 0 }) ?? current;
  }
  return driven;
}
