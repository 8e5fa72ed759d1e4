/**
 * The final reads of eventually consistent workloads. All nodes are read in rounds until their responses are equal,
 * complete and stable, or until the deadline. This distinguishes a value that is still propagating from a lost one.
 */
import type { Generator } from '../../harness/core/generators/generator.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Json, Nanos, NodeId } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { recoveryTimeOf } from './final-reads.ts';
import { numberOption } from './options.ts';

/** The pause between rounds. */
const pause: Nanos = 250_000_000;

/**
 * Reads (`read`, no input) every node in each round.
 *
 * @param checker decides whether the responses of a round are complete
 */
export function agreedReads(plan: WorkloadPlan, checker: Checker): Generator {
  const { nodes, options } = plan;
  const recoveryTime = recoveryTimeOf(plan);
  const steady = numberOption(options, 'steadyMs', 1000) * 1e6;
  const isComplete = (): boolean => {
    const history = plan.soFar?.();
    if (history === undefined) return true;
    // Check the writes against the latest round only.
    const writes = history.operations.filter(({ action }) => action !== 'read');
    const reads = history.operations.filter(({ action, phase }) => action === 'read' && phase === 'final');
    return checker.check({ ...history, operations: [...writes, ...reads.slice(-nodes.length)] }).valid !== 'invalid';
  };
  return {
    next: (context) => round({ nodes, deadline: context.now + recoveryTime, steady, isComplete }, 0).next(context),
  };
}

interface Reads {
  readonly nodes: readonly NodeId[];
  readonly deadline: Nanos;
  readonly steady: Nanos;
  isComplete(): boolean;
}

/** @param agreedSince the start of the current streak of rounds with equal, complete responses */
const round = (reads: Reads, notBefore: Nanos, agreedSince?: Nanos): Generator =>
  reading(reads, { notBefore, agreedSince }, reads.nodes, new Map());

/** @param responses each node's response in this round, or undefined if its read failed */
function reading(
  reads: Reads,
  times: { readonly notBefore: Nanos; readonly agreedSince: Nanos | undefined },
  remaining: readonly NodeId[],
  responses: ReadonlyMap<NodeId, string | undefined>,
): Generator {
  return {
    next(context) {
      const { now } = context;
      if (now < times.notBefore) return { kind: 'wait', until: times.notBefore, next: this };
      const [node, ...others] = remaining;
      if (node !== undefined) {
        const invocation = { action: 'read', input: null, node };
        return { kind: 'invoke', invocation, next: reading(reads, times, others, responses) };
      }
      if (responses.size < reads.nodes.length) return { kind: 'wait', next: this };
      const distinct = new Set(responses.values());
      const converged = distinct.size === 1 && !distinct.has(undefined) && reads.isComplete();
      const since = converged ? (times.agreedSince ?? now) : undefined;
      if (now >= reads.deadline || (since !== undefined && now - since >= reads.steady)) return { kind: 'done' };
      return round(reads, now + pause, since).next(context);
    },
    update({ invocation, completion }) {
      if (invocation.node === undefined) return this;
      const response = completion.type === 'ok' ? canonicalText(completion.output) : undefined;
      return reading(reads, times, remaining, new Map(responses).set(invocation.node, response));
    },
  };
}

/** Ignores the order of a list's elements. */
const canonicalText = (output: Json): string =>
  Array.isArray(output) ? JSON.stringify(output.map((value) => JSON.stringify(value)).sort()) : JSON.stringify(output);
