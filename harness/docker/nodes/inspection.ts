/** What a node tells of itself; undefined where it does not answer in time. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Inspection } from '../../core/faults/cluster.ts';
import type { System } from '../../core/model/target.ts';
import type { Json, NodeId } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import type { ClusterParts, Injector } from '../faults/injector.ts';
import type { ContainerNode } from './container-node.ts';
import { isServed } from './ports.ts';
import { isHealthy } from './readiness.ts';

export function inspectionOf({ target, isBehind }: ClusterParts, { nodeOf, publishedPort, report }: Injector) {
  return async (id: NodeId, timeoutMs = 1000): Promise<Inspection | undefined> => {
    const node = nodeOf(id);
    let state: Json;
    let metrics: Readonly<Record<string, number>> = {};
    if (target.system === undefined) {
      const seen = await report(node, timeoutMs);
      if (seen === undefined) return undefined;
      ({ state, metrics } = seen);
    } else {
      const port = publishedPort(node);
      if (!node.running() || (port === undefined && !isBehind(id))) return undefined;
      const unanswered = Symbol();
      const asked = (isBehind(id) ? stateBehind(node, port) : stateOf(target.system, id, port as number)).catch(
        () => unanswered,
      );
      const seen = await Promise.race([asked, pause(timeoutMs, unanswered, { ref: false })]);
      if (typeof seen === 'symbol') return undefined;
      state = seen;
    }
    const leads = target.leads?.(state);
    return { state, metrics, ...defined({ leads }) };
  };
}

/** Who tells nothing of itself may at least serve. */
async function stateOf({ inspect, ready }: System, id: NodeId, port: number): Promise<Json> {
  const address = `127.0.0.1:${port}`;
  if (inspect !== undefined) return inspect(address, id);
  if (await (ready === undefined ? isServed(port) : ready(address))) return {};
  throw new Error('it does not serve');
}

async function stateBehind(node: ContainerNode, port: number | undefined): Promise<Json> {
  if ((await isHealthy(node, port, async () => undefined)) === true) return {};
  throw new Error('it does not serve');
}
