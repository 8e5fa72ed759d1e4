/** Reads a node's state. The result is undefined if the node does not respond in time. */

import { setTimeout as pause } from 'node:timers/promises';
import { type Cluster, type Inspection, progressMetric } from '#harness/core/faults/cluster';
import type { System } from '#harness/core/model/target';
import { isSystem } from '#harness/core/model/target-kinds';
import type { Json, NodeId } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import { isHealthy } from '../../common/start-up/readiness.ts';
import type { ClusterParts, Injector } from '../faults/injector.ts';
import type { ContainerNode } from './container-node.ts';
import { isServed } from './ports.ts';

const usualTimeoutMs = 1000;

export function createInspector({ target, isBehind }: ClusterParts, { nodeOf, publishedPort, report }: Injector) {
  return async (id: NodeId, timeoutMs = usualTimeoutMs): Promise<Inspection | undefined> => {
    const node = nodeOf(id);
    let state: Json;
    let metrics: Readonly<Record<string, number>> = {};
    if (!isSystem(target)) {
      const result = await report(node, timeoutMs);
      if (result === undefined) return undefined;
      ({ state, metrics } = result);
    } else {
      const port = publishedPort(node);
      if (!node.running() || (port === undefined && !isBehind(id))) return undefined;
      const noResponse = Symbol();
      const pending = (isBehind(id) ? backendState(node, port) : stateOf(target.system, id, port as number)).catch(
        () => noResponse,
      );
      const result = await Promise.race([pending, pause(timeoutMs, noResponse, { ref: false })]);
      if (typeof result === 'symbol') return undefined;
      state = result;
    }
    const leads = target.leads?.(state);
    const progress = defined({ [progressMetric]: target.progress?.(state) });
    return { state, metrics: { ...metrics, ...progress }, ...defined({ leads }) };
  };
}

export const createAsker =
  ({ nodeOf, publishedPort }: Injector): NonNullable<Cluster['ask']> =>
  async (id, read) => {
    const node = nodeOf(id);
    const port = publishedPort(node);
    if (!node.running() || port === undefined) return undefined;
    const state = read(`127.0.0.1:${port}`, id).catch(() => undefined);
    return Promise.race([state, pause(usualTimeoutMs, undefined, { ref: false })]);
  };

/** A system without an `inspect` hook has an empty state as long as it is ready. */
async function stateOf({ inspect, ready }: System, id: NodeId, port: number): Promise<Json> {
  const address = `127.0.0.1:${port}`;
  if (inspect !== undefined) return inspect(address, id);
  if (await (ready === undefined ? isServed(port) : ready(address))) return {};
  throw new Error('the node is not ready');
}

async function backendState(node: ContainerNode, port: number | undefined): Promise<Json> {
  if ((await isHealthy({ health: node.health, mainPort: port, accepts: isServed })) === true) return {};
  throw new Error('the node is not ready');
}
