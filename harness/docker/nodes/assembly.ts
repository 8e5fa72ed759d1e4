/** The wait until the nodes of a system work together, and by what that was seen. */

import type { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import { HarnessError, wordsOf } from '../../core/util/errors.ts';
import { ports } from '../entry/settings.ts';
import type { ContainerNode } from './container-node.ts';
import { asking } from './http.ts';

const assembledWithinMs = 90_000;
const answerWithinMs = 10_000;
const pollMs = 100;

export interface Assembly extends Pick<WorldOptions, 'target' | 'variant' | 'signal'> {
  readonly nodes: readonly ContainerNode[];
  /** The container port at which a node is asked. */
  mainPort(id: NodeId): number | undefined;
}

/**
 * What the system itself says; undefined where it was given no way to.
 *
 * @throws HarnessError where they do not come together in time, or nobody waits for it any more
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
  const began = performance.now();
  let lacking = 'nothing was answered';
  while (performance.now() - began < assembledWithinMs) {
    const asked = system.assemble(addresses, variant).then(
      (proof) => ({ proof, reason: 'it is not there yet' }),
      (error: unknown) => ({ proof: undefined, reason: wordsOf(error) }),
    );
    const late = pause(
      answerWithinMs,
      { proof: undefined, reason: `no answer in ${answerWithinMs / 1000} s` },
      { ref: false },
    );
    const { proof, reason } = await Promise.race([asked, late]);
    if (proof !== undefined) return proof;
    lacking = reason;
    const dead = nodes.find((node) => !node.alive());
    if (dead !== undefined) throw apart(name, `${dead.id} ended: ${dead.lastOutput()}`);
    if (signal?.aborted === true) {
      const message = `The run was interrupted before the nodes of \`${name}\` worked together.`;
      throw new HarnessError({ code: 'interrupted', message, hint: 'Run it again.' });
    }
    await pause(pollMs);
  }
  throw apart(name, `after ${assembledWithinMs / 1000} s: ${lacking}`);
}

/**
 * Our own nodes drop what they send before they have dialled their peer: a load that began sooner would lose messages without any fault.
 * Where one has died there is nothing to wait for, and the history tells of it.
 *
 * @throws HarnessError where they do not reach each other in time
 */
export async function untilLinked({ target, signal, nodes }: Omit<Assembly, 'mainPort'>, agent: Agent): Promise<void> {
  if (target.system !== undefined) return;
  const deadline = performance.now() + assembledWithinMs;
  for (const node of nodes) {
    const port = node.port(ports.clients);
    while (port !== undefined && signal?.aborted !== true && nodes.every((one) => one.running())) {
      const reply = await asking({ agent, port, method: 'GET', path: '/unreached', timeoutMs: answerWithinMs });
      if (reply.kind === 'answer' && Array.isArray(reply.body) && reply.body.length === 0) break;
      if (performance.now() > deadline) throw apart(target.name, `${node.id} does not reach all its peers`);
      await pause(pollMs);
    }
  }
}

const apart = (target: string, why: string): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `The nodes of \`${target}\` serve, and do not work together (${why}).`,
    hint: 'Look at their logs, beside the history of the run.',
  });
