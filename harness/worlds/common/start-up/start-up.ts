/** The start of a system, on containers and in the simulator: dependency order, readiness, and the forming of a cluster. */

import { clamp } from 'es-toolkit';
import { milliseconds, seconds } from '#harness/core/model/define';
import { closedAddress } from '#harness/core/model/stack/closed-address';
import type { Nanos, NodeId } from '#harness/core/model/types';
import { errorMessage, Refusal } from '#harness/core/util/errors';
import { assemblyError, exitError, interruptedError } from './errors.ts';
import type { StartingNode, StartUp } from './model.ts';
import { createReadiness, hasFinished, type Readiness, readyTimeout, waitedFor } from './readiness.ts';
import { createPathCheck } from './wrong-path.ts';

const assembleTimeout = seconds(10);
const assemblePause = { least: milliseconds(100), most: seconds(2) };

/**
 * Starts each node when those that it depends on are ready, and waits until all are ready. After a failure it starts no
 * more nodes, and throws once nothing is in progress. Otherwise a container could appear after the run has been removed.
 *
 * @param created the nodes, each as soon as it can be started
 * @throws HarnessError if a node does not come up, or if the run is interrupted
 */
export async function startAll<Node extends StartingNode>(
  parts: StartUp,
  created: ReadonlyMap<NodeId, Promise<Node>>,
): Promise<Node[]> {
  const failures: unknown[] = [];
  const throwIfFailed = (): void => {
    if (failures.length > 0) throw failures[0];
  };
  const starts = new Map<NodeId, Promise<Readiness>>();
  let unstarted = created.size;
  const start = async (creation: Promise<Node>): Promise<Readiness> => {
    const node = await creation;
    for (const name of node.setting.after ?? []) {
      const dependency = await starts.get(name);
      const condition = node.setting.conditions?.[name];
      if (condition !== 'started') await dependency?.untilReady(condition ?? 'dependency');
    }
    throwIfFailed();
    await node.start();
    unstarted--;
    return createReadiness(node, { ...parts, throwIfFailed, haveAllStarted: () => unstarted === 0 });
  };
  for (const [id, creation] of created) starts.set(id, start(creation));
  const waits = [...starts.values()].map((started) => started.then(({ untilReady }) => untilReady('run')));
  await Promise.all(waits.map((wait) => wait.catch((error: unknown) => failures.push(error))));
  throwIfFailed();
  // A server may open its port, exit because another one is not up yet, and still be restarting when that one is ready.
  for (const { hasRestarted, untilReady } of await Promise.all(starts.values())) {
    if (hasRestarted()) await untilReady('run');
  }
  return Promise.all(created.values());
}

/**
 * Returns the evidence from the system's `assemble` hook, or undefined if it has none.
 *
 * @throws HarnessError if the cluster does not form in time, if a node exits, or if the run is interrupted
 */
export async function untilAssembled(parts: StartUp, nodes: readonly StartingNode[]): Promise<string | undefined> {
  const { target, variant, clock, signal } = parts;
  if (target.system?.assemble === undefined) return undefined;
  // While a node restarts, it gets a port on which nothing listens.
  const addressOf = (id: NodeId, port: number): string =>
    nodes.find((node) => node.id === id)?.addressOf(port) ?? closedAddress;
  const checkPath = createPathCheck(parts, 'inspect');
  // In the simulator, waiting costs little, and each attempt may cost much.
  const pauseAfter = (waited: Nanos): Nanos =>
    clock.isSimulated ? clamp(waited / 2, assemblePause.least, assemblePause.most) : assemblePause.least;
  let reason = '';
  for (
    const began = clock.now();
    clock.now() - began < readyTimeout;
    await clock.sleep(pauseAfter(clock.now() - began))
  ) {
    const addresses = nodes.flatMap(({ id, isHelper, mainPort }) =>
      isHelper || mainPort === undefined ? [] : [[id, addressOf(id, mainPort)]],
    );
    const endPoll = parts.workWatch?.poll('`assemble`');
    try {
      const attempt = target.system.assemble(Object.fromEntries(addresses), variant, addressOf);
      const proof = await clock.within(assembleTimeout, attempt);
      if (proof !== undefined) return proof;
      reason = '`assemble` has not confirmed it';
    } catch (error) {
      if (error instanceof Refusal) throw error;
      checkPath(error);
      reason = errorMessage(error);
    } finally {
      endPoll?.();
    }
    await checkAlive(parts, nodes);
    if (signal?.aborted === true) throw interruptedError(`the nodes of \`${target.name}\` formed a cluster`);
  }
  throw assemblyError(target.name, `after ${waitedFor(readyTimeout, parts)}: ${reason}`);
}

/** @throws HarnessError if a node that must stay up has exited */
export async function checkAlive(parts: StartUp, nodes: readonly StartingNode[]): Promise<void> {
  for (const node of nodes) {
    if (node.setting.mayFail === true) continue;
    if (!node.alive() && !(await hasFinished(node, parts))) throw await exitError(node, parts);
  }
}
