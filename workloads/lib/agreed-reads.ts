/**
 * The last reads of what converges in the end: every node is read until all of them say the same, lack nothing, and have
 * stayed so for a while; or until they have had time enough. What is still on its way is not lost, and what never arrives is.
 *
 * Options: `convergeWithinMs` (10000, as long as Maelstrom waits), counted from the first of these reads; `steadyMs` (1000).
 */
import type { Generator } from '../../harness/core/generators/generator.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Json, Nanos, NodeId } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { numberOption } from './options.ts';

/** Between two rounds. */
const pause: Nanos = 250_000_000;

/**
 * Reads (`read`, no input) of each node, round by round.
 *
 * @param checker tells whether the answers of a round lack anything
 */
export function agreedReads(plan: WorkloadPlan, checker: Checker): Generator {
  const { nodes, options } = plan;
  const patience = numberOption(options, 'convergeWithinMs', 10_000) * 1e6;
  const steady = numberOption(options, 'steadyMs', 1000) * 1e6;
  const isComplete = (): boolean => {
    const history = plan.soFar?.();
    if (history === undefined) return true;
    // Only what was written, and what the nodes have just said of it.
    const written = history.operations.filter(({ action }) => action !== 'read');
    const said = history.operations.filter(({ action, phase }) => action === 'read' && phase === 'final');
    const operations = [...written, ...said.slice(-nodes.length)];
    return checker.check({ ...history, operations }).valid !== 'invalid';
  };
  return {
    next: (context) => round({ nodes, deadline: context.now + patience, steady, isComplete }, 0).next(context),
  };
}

interface Reads {
  readonly nodes: readonly NodeId[];
  readonly deadline: Nanos;
  readonly steady: Nanos;
  isComplete(): boolean;
}

/** @param since when all nodes had said the same, and lacked nothing, for the first time in a row */
const round = (reads: Reads, notBefore: Nanos, since?: Nanos): Generator =>
  asking(reads, { notBefore, since }, reads.nodes, new Map());

/** @param said what each node has answered in this round; `undefined` where it gave no answer */
function asking(
  reads: Reads,
  times: { readonly notBefore: Nanos; readonly since: Nanos | undefined },
  left: readonly NodeId[],
  said: ReadonlyMap<NodeId, string | undefined>,
): Generator {
  return {
    next(context) {
      const { now } = context;
      if (now < times.notBefore) return { kind: 'wait', until: times.notBefore, next: this };
      const [node, ...others] = left;
      if (node !== undefined) {
        const invocation = { action: 'read', input: null, node };
        return { kind: 'invoke', invocation, next: asking(reads, times, others, said) };
      }
      if (said.size < reads.nodes.length) return { kind: 'wait', next: this };
      const answers = new Set(said.values());
      const isThere = answers.size === 1 && !answers.has(undefined) && reads.isComplete();
      const since = isThere ? (times.since ?? now) : undefined;
      if (now >= reads.deadline || (since !== undefined && now - since >= reads.steady)) return { kind: 'done' };
      return round(reads, now + pause, since).next(context);
    },
    update({ invocation, completion }) {
      if (invocation.node === undefined) return this;
      const answer = completion.type === 'ok' ? textOf(completion.output) : undefined;
      return asking(reads, times, left, new Map(said).set(invocation.node, answer));
    },
  };
}

/** The same for the same members, whatever their order. */
const textOf = (output: Json): string =>
  Array.isArray(output) ? JSON.stringify(output.map((value) => JSON.stringify(value)).sort()) : JSON.stringify(output);
