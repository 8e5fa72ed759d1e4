/**
 * The final reads of workloads with keys: each key is read through every node, and failed reads are retried.
 *
 * A real system may need seconds to recover after the last heal, for example to elect a leader. Retries therefore continue
 * until a deadline. In the simulator the scenario's `settle` time covers recovery, so by default there is no deadline.
 */
import type { Completed, Generator, Step } from '../../harness/core/generators/generator.ts';
import { nothing, transform } from '../../harness/core/generators/generators.ts';
import { followersOf, isRefusal } from '../../harness/core/measure/followers.ts';
import { failuresAtEnd } from '../../harness/core/measure/outages.ts';
import { injectedFaults } from '../../harness/core/measure/phases.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Invocation, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { numberOption } from './options.ts';

/** A read gets at least this many attempts, even after the deadline. */
const minAttempts = 5;
/** The pause before each of those attempts, and before later ones. */
const shortPause: Nanos = 200_000_000;
const longPause: Nanos = 1_000_000_000;

export function isSimulated({ soFar }: WorkloadPlan): boolean {
  const header = soFar?.().header;
  // Real programs take as long to recover in the simulator as on containers.
  return header?.world === 'sim' && header.programs !== true;
}

/** The option `convergeWithinMs`, in nanoseconds. The default is the time that Maelstrom waits before its final reads. */
export const recoveryTimeOf = ({ options }: WorkloadPlan, defaultMs = 10_000): Nanos =>
  numberOption(options, 'convergeWithinMs', defaultMs) * 1e6;

/** Reads (`read`, no input) each key through each node. Every attempt is recorded. */
export function readKeys(plan: WorkloadPlan, keys: () => readonly string[], nodes = plan.nodes): Generator {
  const recoveryTime = isSimulated(plan) ? recoveryTimeOf(plan, 0) : recoveryTimeOf(plan);
  return {
    next(context) {
      const reads = keys().flatMap((key) => nodes.map((node) => ({ key, node, attempt: 1, notBefore: 0 })));
      const deadline = context.now + recoveryTime;
      const givesUp: GivesUp = (failure) => failure.at >= deadline || isLeftToLeader(plan, failure);
      return reading(givesUp, reads, []).next(context);
    },
  };
}

/** Sends one request without a key to each node, with the same retries. */
export const askEachNode = (plan: WorkloadPlan, { action, input }: Invocation, nodes = plan.nodes): Generator =>
  transform(
    ({ node }) => ({ action, input, ...defined({ node }) }),
    readKeys(plan, () => [''], nodes),
  );

/** For workloads with nothing to read: if the system had not recovered from a fault when the load ended, polls until it does. */
export const awaitRecovery = (plan: WorkloadPlan, request: Invocation): Generator => ({
  next(context) {
    const history = plan.soFar?.();
    const isDown = history !== undefined && injectedFaults(history).length > 0 && failuresAtEnd(history).length > 0;
    return (isDown ? askEachNode(plan, request) : nothing).next(context);
  },
});

interface Read {
  readonly key: string;
  readonly node: NodeId;
  readonly attempt: number;
  readonly notBefore: Nanos;
}

type GivesUp = (failure: Completed) => boolean;

/** If the run has already waited for recovery, a follower that refuses what another node has answered will keep refusing. */
function isLeftToLeader({ soFar }: WorkloadPlan, failure: Completed): boolean {
  const history = soFar?.();
  if (history?.header.load?.recoverWithin === undefined || !isRefusal(failure)) return false;
  const { node, key } = failure.invocation;
  return (
    followersOf(history).some((follower) => follower === node) &&
    history.operations.some((read) => read.phase === 'final' && read.key === key && read.completion.type === 'ok')
  );
}

function reading(givesUp: GivesUp, waiting: readonly Read[], running: readonly Read[]): Generator {
  return {
    next(context): Step {
      const index = waiting.findIndex(({ notBefore }) => notBefore <= context.now);
      const read = waiting[index];
      if (read === undefined) {
        if (waiting.length === 0) return running.length === 0 ? { kind: 'done' } : { kind: 'wait', next: this };
        return { kind: 'wait', until: Math.min(...waiting.map(({ notBefore }) => notBefore)), next: this };
      }
      return {
        kind: 'invoke',
        invocation: { action: 'read', input: null, key: read.key, node: read.node },
        next: reading(givesUp, waiting.toSpliced(index, 1), [...running, read]),
      };
    },
    update(event) {
      const { invocation, completion, at } = event;
      const index = running.findIndex(({ key, node }) => key === invocation.key && node === invocation.node);
      const read = running[index];
      if (read === undefined) return this;
      const rest = running.toSpliced(index, 1);
      const hasAttemptsLeft = read.attempt < minAttempts;
      if (completion.type === 'ok' || (!hasAttemptsLeft && givesUp(event))) return reading(givesUp, waiting, rest);
      const retry = { ...read, attempt: read.attempt + 1, notBefore: at + (hasAttemptsLeft ? shortPause : longPause) };
      return reading(givesUp, [...waiting, retry], rest);
    },
  };
}
