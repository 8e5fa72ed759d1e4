/** Waits until the nodes of a system have formed a cluster. */

import type { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import { errorMessage, HarnessError } from '../../core/util/errors.ts';
import { mayFinish } from '../../system/helpers.ts';
import { StartUpError } from '../../system/start-up-error.ts';
import { ports } from '../entry/settings.ts';
import type { ContainerNode } from './container-node.ts';
import { requestNode } from './http.ts';

const assemblyTimeoutMs = 90_000;
const responseTimeoutMs = 10_000;
const pollMs = 100;

export interface Assembly extends Pick<WorldOptions, 'target' | 'variant' | 'signal'> {
  readonly nodes: readonly ContainerNode[];
  /** The node's client port in its container. */
  mainPort(id: NodeId): number | undefined;
}

/**
 * Returns the evidence from the system's `assemble` hook, or undefined if it has none.
 * @throws HarnessError if the cluster does not form in time or the run is interrupted
 */
export async function untilAssembled(assembly: Assembly): Promise<string | undefined> {
  const { target, variant, signal, nodes, mainPort } = assembly;
  const { system, name } = target;
  if (system?.assemble === undefined) return undefined;
  const addresses = Object.fromEntries(
    nodes.flatMap((node) => {
      const port = mainPort(node.id);
      return port === undefined ? [] : [[node.id, `127.0.0.1:${node.port(port)}`]];
    }),
  );
  const addressOf = (id: NodeId, port: number): string =>
    `127.0.0.1:${nodes.find((node) => node.id === id)?.port(port)}`;
  const began = performance.now();
  let lastReason = 'no response';
  while (performance.now() - began < assemblyTimeoutMs) {
    const attempt = system.assemble(addresses, variant, addressOf).then(
      (proof) => ({ proof, reason: '`assemble` has not confirmed it' }),
      (error: unknown) => ({ proof: undefined, reason: errorMessage(error) }),
    );
    const timeout = pause(
      responseTimeoutMs,
      { proof: undefined, reason: `no answer in ${responseTimeoutMs / 1000} s` },
      { ref: false },
    );
    const { proof, reason } = await Promise.race([attempt, timeout]);
    if (proof !== undefined) return proof;
    lastReason = reason;
    for (const dead of nodes.filter((node) => !node.alive())) {
      const exitCode = (await dead.exitCode()) ?? -1;
      if (exitCode === 0 && mayFinish(dead.setting)) continue;
      throw assemblyError(name, `${dead.id} exited: ${dead.lastOutput()}`, dead.id, exitCode);
    }
    if (signal?.aborted === true) {
      const message = `The run was interrupted before the nodes of \`${name}\` formed a cluster.`;
      throw new HarnessError({ code: 'interrupted', message, hint: 'Run it again.' });
    }
    await pause(pollMs);
  }
  throw assemblyError(name, `after ${assemblyTimeoutMs / 1000} s: ${lastReason}`);
}

/**
 * Waits until all built-in nodes are connected. They drop messages to unconnected peers, so an earlier workload would
 * lose messages without any fault. Returns early if a node has crashed, which the history records.
 * @throws HarnessError if the nodes do not connect in time
 */
export async function untilLinked({ target, signal, nodes }: Omit<Assembly, 'mainPort'>, agent: Agent): Promise<void> {
  if (target.system !== undefined) return;
  const deadline = performance.now() + assemblyTimeoutMs;
  for (const node of nodes) {
    const port = node.port(ports.clients);
    while (port !== undefined && signal?.aborted !== true && nodes.every((peer) => peer.running())) {
      const reply = await requestNode({ agent, port, method: 'GET', path: '/unreached', timeoutMs: responseTimeoutMs });
      if (reply.kind === 'answer' && Array.isArray(reply.body) && reply.body.length === 0) break;
      if (performance.now() > deadline) throw assemblyError(target.name, `${node.id} cannot reach all its peers`);
      await pause(pollMs);
    }
  }
}

const assemblyError = (target: string, reason: string, node?: NodeId, exitCode?: number): HarnessError =>
  new StartUpError(
    {
      code: 'broken',
      message: `The nodes of \`${target}\` are ready but did not form a cluster (${reason}).`,
      hint: 'Check their logs, which are stored next to the run’s history.',
    },
    { node, exitCode, reason },
  );
