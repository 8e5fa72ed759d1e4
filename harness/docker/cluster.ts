/**
 * The nemesis's hands on containers. Each fault is carried out by the fault agent or the engine, and both the fault and its
 * cure are looked at from outside before they count.
 *
 * Faults are counted, as in the simulator. Two that overlap need two heals, and a node that starts in the
 * middle of others has them put upon it at once.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { caughtUp } from '../core/faults/caught-up.ts';
import type { Cluster } from '../core/faults/cluster.ts';
import { methodsOf } from '../core/faults/cluster-methods.ts';
import { type FaultTable, injectFrom } from '../core/faults/faults.ts';
import { createAdministration } from '../core/faults/membership.ts';
import type { Reply, System } from '../core/model/target.ts';
import type { Evidence, Json, JsonObject, Nanos, NodeId } from '../core/model/types.ts';
import { wordsOf } from '../core/util/errors.ts';
import { impossible } from './agent/protocol.ts';
import { ports } from './entry/settings.ts';
import { capabilitiesOf } from './faults/capabilities.ts';
import { connectionFaults } from './faults/connection-faults.ts';
import { onNodesWithData } from './faults/data-faults.ts';
import { type ClusterParts, createInjector } from './faults/injector.ts';
import { createLimits } from './faults/limit-faults.ts';
import { machineFaults } from './faults/machine-faults.ts';
import { networkFaults } from './faults/network-faults.ts';
import { lifeFaults } from './faults/process-faults.ts';
import type { ContainerNode } from './nodes/container-node.ts';
import { asking } from './nodes/http.ts';
import { inspectionOf } from './nodes/inspection.ts';

/** Promotions and their like take seconds on a busy machine. */
const controlWithinMs = 20_000;

async function controlled({ control }: System, port: number | undefined, command: JsonObject): Promise<Reply> {
  if (port === undefined || control === undefined) return { kind: 'refused', reason: 'it is down' };
  const late = pause(controlWithinMs, undefined, { ref: false }).then((): Reply => {
    return { kind: 'lost', reason: `no answer in ${controlWithinMs / 1000} s` };
  });
  const told = control(`127.0.0.1:${port}`, command).then(
    (body): Reply => ({ kind: 'answer', body }),
    (error: unknown): Reply => ({ kind: 'lost', reason: wordsOf(error) }),
  );
  return Promise.race([told, late]);
}

export function createCluster(parts: ClusterParts): Cluster {
  const { target, variant, roles, nodes, agent, http, now, acted, closed } = parts;
  const injector = createInjector(parts);
  const { nodeOf, activeFault } = injector;
  const inspect = inspectionOf(parts, injector);
  const standing = { cuts: 0 };
  const limits = createLimits(injector);

  const post = async (node: ContainerNode, path: string, body: Json, timeoutMs: number): Promise<Reply> => {
    const port = node.port(ports.clients);
    return port === undefined
      ? { kind: 'refused', reason: 'it is down' }
      : asking({ agent: http, port, method: 'POST', path, body, timeoutMs });
  };
  const command = async (node: ContainerNode, body: JsonObject): Promise<Evidence> => {
    const reply = await (target.system === undefined
      ? post(node, '/control', body, 2000)
      : controlled(target.system, injector.publishedPort(node), body));
    return reply.kind === 'answer'
      ? { took: true, how: `${node.id} was told ${JSON.stringify(body)} and says ${JSON.stringify(reply.body)}` }
      : {
          took: false,
          how: `${node.id} was told ${JSON.stringify(body)}: ${reply.reason}`,
          ...(reply.kind === 'refused' ? { nothingToDo: true } : {}),
        };
  };

  const { can, cannot } = capabilitiesOf(parts);
  const { membership } = target;
  const ids = [...nodes.keys()];
  // The run keeps the process alive, and when it is over nobody waits for a nemesis that still sleeps.
  const sleep = (duration: Nanos): Promise<void> =>
    pause(Math.max(0, duration / 1e6), undefined, { ref: false }).then(acted);
  const ask = (id: NodeId, body: Json, timeout: Nanos): Promise<Reply> =>
    post(nodeOf(id), '/request', body, timeout / 1e6);

  const { life, restart, tearWrite } = lifeFaults(parts, injector, inspect, standing, limits);
  const table: FaultTable = {
    ...life,
    ...networkFaults(injector, agent, standing),
    ...machineFaults(parts, injector, limits),
    ...connectionFaults(parts, injector),
    async control({ node: id, command: told, undo }) {
      const node = nodeOf(id);
      const incarnation = node.incarnation();
      const evidence = await command(node, told);
      return activeFault(evidence, async () => {
        if (Object.keys(undo).length === 0) return { took: true, how: `${id}: nothing is to be taken back` };
        return node.incarnation() !== incarnation || !node.running()
          ? { took: true, how: `${id}: the process that was told is gone, and the command with it` }
          : command(node, undo);
      });
    },
  };
  const inject = onNodesWithData(injectFrom(table, cannot), injector);

  return {
    world: 'docker',
    nodes: ids,
    roles,
    can,
    cannot,
    now,
    sleep,
    inspect: (id) => inspect(id),
    ...caughtUp(target, ids, (id) => inspect(id)),
    inject,
    ...methodsOf(inject),
    restart,
    tearWrite,
    trap: async () => {
      throw new Error(`there are no crash points here: ${impossible['crash-point']}`);
    },
    ...(membership === undefined
      ? {}
      : { administration: createAdministration({ membership, nodes: ids, variant, sleep, inspect, ask, closed }) }),
  };
}
