/**
 * `pitchpole/generators`: combinators that describe the operations of a workload, modeled on Jepsen's generators.
 *
 * @example
 * const reads = repeat(() => ({ action: 'read', input: null }));
 * const writes = repeat(({ random }) => ({ action: 'write', input: random.int(0, 9) }));
 * const load = timeLimit('30s', stagger(100, mix([3, reads], [1, writes])));
 */

export type { Completed, Generator, GeneratorContext, Step } from '../harness/core/generators/generator.ts';
export {
  concat,
  delay,
  fromList,
  limit,
  mix,
  nothing,
  once,
  openLoop,
  phases,
  repeat,
  sleep,
  stagger,
  timeLimit,
  transform,
} from '../harness/core/generators/generators.ts';
export {
  any,
  eachNode,
  eachThread,
  type IndependentOptions,
  independent,
  onThreads,
  reserve,
  type UntilOkOptions,
  untilOk,
} from '../harness/core/generators/generators-by-thread.ts';
