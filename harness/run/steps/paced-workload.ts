/**
 * Lets steps decide when and where a workload's generator sends its next operation. The generator keeps its own rules: each thread
 * has one operation at a time on one client, every completion is reported to it, and its waits are kept.
 */

import type { Generator, Step } from '../../core/generators/generator.ts';
import { applyUpdate } from '../../core/generators/generators.ts';
import { seconds } from '../../core/model/define.ts';
import type { PacedWorkload, StepControls } from '../../core/model/steps.ts';
import type { Invocation, NodeId, Operation } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import type { ClientPool } from '../clients/client-pool.ts';

type Preference = (invocation: Invocation) => boolean;

/** The steps go on without an operation that is not due by then. */
const longestWait = seconds(1);
/** How often the generator is asked for a preferred operation. It is pure, so its other proposals can be discarded. */
const mostProposals = 100;

export interface WorkloadToPace extends Pick<PacedWorkload, 'definition' | 'checkers'> {
  readonly generator: Generator;
}

/** @param pool goes on with the generator in the recovery check */
export function pace(
  { generator: first, ...workload }: WorkloadToPace,
  controls: StepControls,
  pool: Pick<ClientPool, 'resumeWith'>,
): PacedWorkload {
  const { cluster, clientNodes, now, sleep, send } = controls;
  const threads = controls.soFar().header.concurrency;
  const all = Array.from({ length: threads }, (_, thread) => thread);
  const nodeOf = (thread: number): NodeId => clientNodes[thread % clientNodes.length] as NodeId;
  const busy = new Set<number>();
  let generator = first;
  let isExhausted = false;
  pool.resumeWith({ next: (context) => generator.next(context) });

  function propose(free: readonly number[], random: Random, prefers: Preference): Step {
    const context = { now: now(), random, free, threads, nodes: cluster.nodes };
    for (let proposal = 1; ; proposal++) {
      const step = generator.next(context);
      if (step.kind !== 'invoke') return step;
      if (prefers(step.invocation) || proposal === mostProposals)
        return { ...step, thread: step.thread ?? random.pick(free) };
    }
  }
  /** Asks the generator for its next step at this node. Returns undefined if all threads of the node are busy. */
  function nextStep(node: NodeId, random: Random, prefers: Preference): Step | undefined {
    const free = all.filter((thread) => !busy.has(thread));
    const atNode = free.filter((thread) => nodeOf(thread) === node);
    if (atNode.length === 0) return undefined;
    const step = propose(atNode, random, prefers);
    // It may have work only for other threads, or wait until all of them are free.
    return step.kind === 'wait' && step.until === undefined ? propose(free, random, prefers) : step;
  }
  async function perform(invocation: Invocation, thread: number): Promise<Operation> {
    busy.add(thread);
    const operation = await send({ node: nodeOf(thread), ...invocation }, thread);
    busy.delete(thread);
    generator = applyUpdate(generator, { invocation, completion: operation.completion, at: now(), thread });
    return operation;
  }

  return {
    ...workload,
    isExhausted: () => isExhausted,
    async sendNext(node, random, prefers = () => true) {
      const deadline = now() + longestWait;
      for (;;) {
        const step = nextStep(node, random, prefers);
        isExhausted ||= step?.kind === 'done';
        if (step === undefined || step.kind === 'done') return undefined;
        if (step.kind === 'invoke' && (step.at ?? 0) <= now()) {
          generator = step.next;
          return perform(step.invocation, step.thread as number);
        }
        if (step.kind === 'wait') generator = step.next;
        const due = step.kind === 'wait' ? step.until : step.at;
        if (due === undefined || due > deadline) return undefined;
        await sleep(due - now());
      }
    },
  };
}
