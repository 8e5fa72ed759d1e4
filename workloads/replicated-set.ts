/**
 * Adds unique numbers to one set, and compares its replicas at the end. Use it for systems that apply writes in the same order at
 * every replica, as with Raft or a replication log. Use `g-set` for other systems.
 *
 * Actions:
 * - `add`: Input: an integer that is unique in the run. Output: ignored.
 * - `read`: final reads only. Input: null. Output: the members in the node's own copy, in any order, without asking other nodes.
 */
import { replicas } from '../checkers/replication/replicas.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { nothing } from '../harness/core/generators/generators.ts';
import { defineWorkload, milliseconds, seconds } from '../harness/core/model/define.ts';
import type { Completion, Invocation, Nanos, NodeId } from '../harness/core/model/types.ts';
import { deliveries } from './deliveries.ts';
import { recoveryTimeOf } from './lib/final-reads.ts';

export interface ReplicatedSetOptions {
  /** How long the replicas may take to catch up after the faults, in ms. Default: 60,000. */
  readonly convergeWithinMs?: number;
}

/** The second marker also covers the writes with an unknown outcome that were read in the first round. */
const rounds = 2;
const retryDelay = milliseconds(300);

export const replicatedSet = defineWorkload({
  name: 'replicated-set',
  about: 'Adds to a set, then reads each replica locally. Checks for lost writes and diverged replicas.',
  effects: { add: 'repeatable-write', read: 'none' },
  generator: (plan) => deliveries.generator({ ...plan, options: {} }),
  final(plan) {
    const patience = recoveryTimeOf(plan, 60_000);
    return {
      next: (context) =>
        writeMarker({ nodes: plan.nodes, deadline: context.now + patience, round: 1, marker: -1 }, 0).next(context),
    };
  },
  finalTimeout: seconds(15),
  checkers: () => [replicas()],
});

interface ReadRound {
  readonly nodes: readonly NodeId[];
  readonly deadline: Nanos;
  readonly round: number;
  /** Negative, so that it differs from the values of the load. */
  readonly marker: number;
}

/** Tries the nodes in turn, because only the leader may accept writes. Each attempt has a new marker. */
function writeMarker(round: ReadRound, notBefore: Nanos): Generator {
  const { nodes, marker, deadline } = round;
  const node = nodes[(-marker - 1) % nodes.length] as NodeId;
  return perform({ action: 'add', input: marker, node }, notBefore, ({ type }, at) => {
    if (type === 'ok') return readReplicas(round, nodes, 0);
    return at < deadline ? writeMarker({ ...round, marker: marker - 1 }, at + retryDelay) : nothing;
  });
}

/** Reads each node until it has the marker. After the deadline, each one gets a last attempt. */
function readReplicas(round: ReadRound, [node, ...others]: readonly NodeId[], notBefore: Nanos): Generator {
  const { marker, deadline } = round;
  if (node === undefined)
    return round.round < rounds ? writeMarker({ ...round, round: round.round + 1, marker: marker - 1 }, 0) : nothing;
  return perform({ action: 'read', input: null, node }, notBefore, (completion, at) => {
    const values = completion.type === 'ok' ? completion.output : [];
    const isDone = at >= deadline || (Array.isArray(values) && values.includes(marker));
    return isDone ? readReplicas(round, others, 0) : readReplicas(round, [...others, node], at + retryDelay);
  });
}

/** Performs one operation, and continues with the generator that `then` returns. */
function perform(
  invocation: Invocation,
  notBefore: Nanos,
  then: (completion: Completion, at: Nanos) => Generator,
): Generator {
  const waiting: Generator = {
    next: () => ({ kind: 'wait', next: waiting }),
    update: ({ invocation: { action, input }, completion, at }) =>
      action === invocation.action && input === invocation.input ? then(completion, at) : waiting,
  };
  const due: Generator = {
    next: ({ now }) =>
      now < notBefore ? { kind: 'wait', until: notBefore, next: due } : { kind: 'invoke', invocation, next: waiting },
  };
  return due;
}
