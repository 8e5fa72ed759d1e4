/** What the interpreter checks at intervals: violations, malfunctions and the states of the nodes. */

import { firstMalfunction } from '../core/faults/malfunction.ts';
import type { Nanos, NodeId } from '../core/model/types.ts';
import { Refusal } from '../core/util/errors.ts';
import type { InterpreterOptions, Scheduler } from './interpreter.ts';
import { growingPause } from './steps/idle-time.ts';

const pollInterval: Nanos = 50_000_000;
const malfunctionPollInterval: Nanos = 500_000_000;

export function onViolation(
  { world, violation }: InterpreterOptions,
  at: Scheduler,
  isLoadRunning: () => boolean,
  stop: () => void,
): void {
  if (violation === undefined) return;
  const poll = (): void => {
    if (!isLoadRunning()) return;
    if (violation() === undefined) at(world.now() + pollInterval, poll);
    else stop();
  };
  at(world.now() + pollInterval, poll);
}

/** A service would be given minutes to recover, although nothing after a malfunction counts. */
export function onMalfunction(
  { world, recorder, recovery }: InterpreterOptions,
  at: Scheduler,
  stop: () => void,
): void {
  const poll = (): void => {
    if (firstMalfunction(recorder.soFar()) === undefined) at(world.now() + malfunctionPollInterval, poll);
    else stop();
  };
  if (world.kind === 'docker' && recovery !== undefined) at(world.now(), poll);
}

/** Samples every node's state at an interval. A node that has not responded yet is skipped, and does not delay the others. */
export function observe(
  { world, recorder, observeEvery, skipsIdleTime }: InterpreterOptions,
  at: Scheduler,
  isFinished: () => boolean,
  failed: (error: unknown) => void,
): void {
  const { cluster } = world;
  const pending = new Set<NodeId>();
  const inspect = async (node: NodeId): Promise<void> => {
    if (pending.has(node)) return;
    pending.add(node);
    try {
      const state = await cluster.inspect(node);
      if (state !== undefined && !isFinished()) recorder.observe({ at: world.now(), node, ...state });
    } catch (error) {
      // An unreachable node leaves a gap in the observations. The checkers decide whether that matters.
      if (error instanceof Refusal) at(world.now(), () => failed(error));
    } finally {
      pending.delete(node);
    }
  };
  const inspectAll = (): void => {
    for (const node of cluster.nodes) void inspect(node);
    const pause = skipsIdleTime ? growingPause(observeEvery, world.now()) : observeEvery;
    at(world.now() + pause, inspectAll);
  };
  if (observeEvery > 0) at(world.now() + observeEvery, inspectAll);
}
