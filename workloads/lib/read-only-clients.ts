/**
 * Keeps some clients of each node for reads, like Jepsen's `gen/reserve`. A node that is cut off cannot complete writes, so
 * clients that also write soon all wait for a timeout, and none is left to see the node's stale reads.
 */
import type { Generator, GeneratorContext } from '../../harness/core/generators/generator.ts';
import { applyUpdate } from '../../harness/core/generators/generators.ts';
import type { Invocation, JsonObject } from '../../harness/core/model/types.ts';
import { numberOption } from './options.ts';

export interface ReadOnlyClientOptions {
  /** The number of clients per node that only read. Every node keeps at least one client that writes. Default: 0. */
  readonly readOnlyClients?: number;
}

/** Returns a read of the keys that an operation writes, or undefined if the operation only reads. */
type ReadInstead = (invocation: Invocation) => Invocation | undefined;

/** Moves each write of a read-only client to another client. If all others are busy, the client reads instead. */
export function withReadOnlyClients(options: JsonObject, readInstead: ReadInstead, generator: Generator): Generator {
  const perNode = numberOption(options, 'readOnlyClients', 0);
  const reserving = (inner: Generator): Generator => ({
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return step;
      const next = reserving(step.next);
      if (step.kind === 'wait') return { ...step, next };
      const { random, free } = context;
      const readers = readerCount(context, perNode);
      const thread = step.thread ?? random.pick(free);
      const read = thread < readers ? readInstead(step.invocation) : undefined;
      if (read === undefined) return { ...step, thread, next };
      const writers = free.filter((other) => other >= readers);
      if (writers.length > 0) return { ...step, thread: random.pick(writers), next };
      return { ...step, invocation: read, thread, next: this };
    },
    update: (event) => reserving(applyUpdate(inner, event)),
  });
  return perNode === 0 ? generator : reserving(generator);
}

/** The threads below this number only read. Threads are bound to nodes round-robin, so the first ones cover all nodes equally. */
export const readerCount = ({ threads, nodes }: GeneratorContext, perNode: number): number =>
  nodes.length * Math.min(perNode, Math.floor(threads / nodes.length) - 1);
