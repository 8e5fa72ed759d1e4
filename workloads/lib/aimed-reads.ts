/**
 * A stale read often shows only for a moment, on a node that is cut off or has just taken over. To see it, that node needs a
 * client that is not waiting in a write, and the client must ask for a key that has been written.
 */
import type { Completed, Generator } from '../../harness/core/generators/generator.ts';
import { applyUpdate } from '../../harness/core/generators/generators.ts';
import { succeeded } from '../../harness/core/measure/outcomes.ts';
import type { JsonObject, Nanos } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { booleanOption } from './options.ts';
import { readerCount } from './read-only-clients.ts';

export interface AimedReadOptions {
  /**
   * Keeps one client of each node for reads, if there are at least two per node. While requests fail, these clients also read
   * the key that was written last. Refused requests do not count toward `operationsPerKey`. Default: true for a service.
   */
  readonly aimedReads?: boolean;
}

export const hasAimedReads = (options: JsonObject): boolean => booleanOption(options, 'aimedReads', false);

/** Whether the operation adds to the cost of checking its key. */
export const usesKey = (event: Completed): boolean =>
  succeeded(event) || (event.completion.type === 'info' && event.invocation.action !== 'read');

/** @param generator an unpaced stream of `read` operations and writes */
export const withAimedReads = (options: JsonObject, generator: Generator): Generator =>
  hasAimedReads(options) ? aiming(generator, undefined, 0) : generator;

const aimAfterFailure: Nanos = 1_000_000_000;

const aiming = (inner: Generator, lastWritten: string | undefined, aimUntil: Nanos): Generator => ({
  next(context) {
    const step = inner.next(context);
    if (step.kind === 'done') return step;
    const next = aiming(step.next, lastWritten, aimUntil);
    if (step.kind === 'wait') return { ...step, next };
    const { now, random, free } = context;
    const readers = readerCount(context, 1);
    const thread = step.thread ?? random.pick(free);
    if (thread >= readers || step.invocation.action === 'read') return { ...step, thread, next };
    const writers = free.filter((other) => other >= readers);
    if (now >= aimUntil && writers.length > 0) return { ...step, thread: random.pick(writers), next };
    const key = lastWritten ?? step.invocation.key;
    return { ...step, invocation: { action: 'read', input: null, ...defined({ key }) }, thread, next: this };
  },
  update(event) {
    const { invocation, completion, at } = event;
    const key = completion.type === 'ok' && invocation.action !== 'read' ? invocation.key : lastWritten;
    return aiming(applyUpdate(inner, event), key, succeeded(event) ? aimUntil : at + aimAfterFailure);
  },
});
