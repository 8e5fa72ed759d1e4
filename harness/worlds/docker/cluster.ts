/**
 * The `Cluster` for containers. The fault agent or the engine injects each fault, and both injection and healing are
 * verified from outside the node.
 *
 * Faults are reference-counted, as in the simulator: two overlapping faults need two heals, and a node that starts
 * during a fault gets it immediately.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { clientProgramId } from '../../core/client-program/model.ts';
import { activitiesOf } from '../../core/faults/activity.ts';
import { caughtUp } from '../../core/faults/caught-up.ts';
import type { Cluster } from '../../core/faults/cluster.ts';
import { type FaultTable, injectFrom } from '../../core/faults/faults.ts';
import { createAdministration } from '../../core/faults/membership.ts';
import { countingTraffic } from '../../core/faults/traffic.ts';
import type { Reply, System } from '../../core/model/target.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import type { Evidence, Json, JsonObject, Nanos, NodeId } from '../../core/model/types.ts';
import { errorMessage } from '../../core/util/errors.ts';
import { ports } from './entry/settings.ts';
import { capabilitiesOf } from './faults/capabilities.ts';
import { connectionFaults } from './faults/connection-faults.ts';
import { crashTraps } from './faults/crash-traps.ts';
import { onNodesWithData } from './faults/data-faults.ts';
import { type ClusterParts, createInjector } from './faults/injector.ts';
import { createLimits } from './faults/limit-faults.ts';
import { lostAnswers } from './faults/lost-answers.ts';
import { machineFaults } from './faults/machine-faults.ts';
import { networkFaults } from './faults/network-faults.ts';
import { processFaults } from './faults/process-faults.ts';
import type { ContainerNode } from './nodes/container-node.ts';
import { requestNode } from './nodes/http.ts';
import { createAsker, createInspector } from './nodes/inspection.ts';

/** Commands such as a promotion take seconds on a busy host. */
const controlTimeoutMs = 20_000;

async function sendControl({ control }: System, port: number | undefined, command: JsonObject): Promise<Reply> {
  if (port === undefined || control === undefined) return { kind: 'refused', reason: 'it is down' };
  const timeout = pause(controlTimeoutMs, undefined, { ref: false }).then((): Reply => {
    return { kind: 'lost', reason: `no answer in ${controlTimeoutMs / 1000} s` };
  });
  const reply = control(`127.0.0.1:${port}`, command).then(
    (body): Reply => ({ kind: 'answer', body }),
    (error: unknown): Reply => ({ kind: 'lost', reason: errorMessage(error) }),
  );
  return Promise.race([reply, timeout]);
}

/** Starts counting the packets between containers, so call it just before the load begins. */
export async function watchLinks({ agent, helpers }: Pick<ClusterParts, 'agent' | 'helpers'>): Promise<void> {
  const places = helpers.map(({ id, container, address }) => [id, { container: container.id, address }] as const);
  await agent.ask({ do: 'watch', helpers: Object.fromEntries(places) });
}

export function createCluster(parts: ClusterParts): Cluster {
  const { target, variant, roles, nodes, agent, http, now, acted, closed } = parts;
  const injector = createInjector(parts);
  const { nodeOf, activeFault } = injector;
  const inspect = createInspector(parts, injector);
  const active = { cuts: 0 };
  const limits = createLimits(injector, parts.resources, parts.malfunctions.verify);

  const post = async (node: ContainerNode, path: string, body: Json, timeoutMs: number): Promise<Reply> => {
    const port = node.port(ports.clients);
    return port === undefined
      ? { kind: 'refused', reason: 'it is down' }
      : requestNode({ agent: http, port, method: 'POST', path, body, timeoutMs });
  };
  const command = async (node: ContainerNode, body: JsonObject): Promise<Evidence> => {
    const reply = await (!isSystem(target)
      ? post(node, '/control', body, 2000)
      : sendControl(target.system, injector.publishedPort(node), body));
    return reply.kind === 'answer'
      ? { took: true, how: `${node.id} was sent ${JSON.stringify(body)} and replied ${JSON.stringify(reply.body)}` }
      : {
          took: false,
          how: `${node.id} was sent ${JSON.stringify(body)}: ${reply.reason}`,
          ...(reply.kind === 'refused' ? { nothingToDo: true } : {}),
        };
  };

  const { can, cannot } = capabilitiesOf(parts);
  const { membership } = target;
  const ids = [...nodes.keys()];
  // Unreferenced, so that a sleeping nemesis does not keep the process alive after the run.
  const sleep = (duration: Nanos): Promise<void> =>
    pause(Math.max(0, duration / 1e6), undefined, { ref: false }).then(acted);
  const ask = (id: NodeId, body: Json, timeout: Nanos): Promise<Reply> =>
    post(nodeOf(id), '/request', body, timeout / 1e6);

  const { faults, ...ofProcesses } = processFaults(parts, injector, inspect, active, limits);
  const table: FaultTable = {
    ...faults,
    ...networkFaults(parts, injector, active),
    ...machineFaults(parts, injector, limits),
    ...connectionFaults(parts, injector),
    'lost-answers': lostAnswers(parts, injector, sleep),
    async control({ node: id, command: payload, undo }) {
      const node = nodeOf(id);
      const incarnation = node.incarnation();
      const evidence = await command(node, payload);
      return activeFault(evidence, async () => {
        if (Object.keys(undo).length === 0) return { took: true, how: `${id}: nothing to undo` };
        return node.incarnation() !== incarnation || !node.running()
          ? { took: true, how: `${id}: the process has exited, so the command no longer applies` }
          : command(node, undo);
      });
    },
  };
  const links: Cluster['links'] = async () => (await agent.ask({ do: 'links' }).finally(acted)).links;
  const injectNow = onNodesWithData(injectFrom(table, cannot), injector);
  const inject = countingTraffic(
    { nodes: ids, links, inject: (fault) => parts.malfunctions.attempt(injectNow(fault)) },
    { nodesKeepCounts: true, cutsFirst: parts.laterProbes !== undefined },
  );
  const { files, ...traps } = crashTraps(parts, injector, inject);

  return {
    world: 'docker',
    nodes: ids,
    roles,
    ...(!isSystem(target) ? {} : { images: Object.fromEntries(ids.map((id) => [id, nodeOf(id).setting.image])) }),
    helpers: parts.helpers.map(({ id }) => id).filter((id) => id !== clientProgramId),
    links,
    can,
    cannot,
    now,
    sleep,
    inspect: (id) => inspect(id),
    ask: createAsker(injector),
    ...caughtUp(target, ids, (id) => inspect(id)),
    inject,
    ...ofProcesses,
    ...(target.progress && { hasProgress: true }),
    ...traps,
    activities: activitiesOf({ line: parts.lines, ...(can.has('crash-point') && { file: files }) }),
    ...(membership === undefined
      ? {}
      : { administration: createAdministration({ membership, nodes: ids, variant, sleep, inspect, ask, closed }) }),
  };
}
