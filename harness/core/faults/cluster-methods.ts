/**
 * A method for each kind of fault: how nemeses injected them before `Cluster.inject`, and how tests and nemeses of users still
 * may. Each is one line, so a world never has to know of them.
 */

import type { JsonObject, Nanos, NodeId } from '../model/types.ts';
import type { ActiveFault, Cluster } from './cluster.ts';
import type { Corruption, DiskFault, Disturbance, Grudge, Limit } from './faults.ts';

export interface ClusterMethods {
  cut(grudge: Grudge): Promise<ActiveFault>;
  hold(grudge: Grudge): Promise<ActiveFault>;
  disturb(nodes: readonly NodeId[], disturbance: Disturbance): Promise<ActiveFault>;
  reset(nodes: readonly NodeId[]): Promise<ActiveFault>;
  kill(nodes: readonly NodeId[]): Promise<ActiveFault>;
  stop(nodes: readonly NodeId[]): Promise<ActiveFault>;
  wipe(nodes: readonly NodeId[]): Promise<ActiveFault>;
  powerCut(nodes: readonly NodeId[]): Promise<ActiveFault>;
  pause(nodes: readonly NodeId[]): Promise<ActiveFault>;
  bendClock(node: NodeId, offset: Nanos): Promise<ActiveFault>;
  driftClock(node: NodeId, ppm: number): Promise<ActiveFault>;
  spoilDisk(nodes: readonly NodeId[], fault: DiskFault): Promise<ActiveFault>;
  rot(nodes: readonly NodeId[], corruption: Corruption): Promise<ActiveFault>;
  limit(nodes: readonly NodeId[], limit: Limit): Promise<ActiveFault>;
  occupy(nodes: readonly NodeId[], count: number): Promise<ActiveFault>;
  control(node: NodeId, command: JsonObject, undo: JsonObject): Promise<ActiveFault>;
}

export const methodsOf = (inject: Cluster['inject']): ClusterMethods => ({
  cut: (grudge) => inject({ kind: 'cut', grudge }),
  hold: (grudge) => inject({ kind: 'hold', grudge }),
  disturb: (nodes, disturbance) => inject({ ...disturbance, nodes }),
  reset: (nodes) => inject({ kind: 'reset', nodes }),
  kill: (nodes) => inject({ kind: 'kill', nodes }),
  stop: (nodes) => inject({ kind: 'stop', nodes }),
  wipe: (nodes) => inject({ kind: 'wipe', nodes }),
  powerCut: (nodes) => inject({ kind: 'power', nodes }),
  pause: (nodes) => inject({ kind: 'pause', nodes }),
  bendClock: (node, offset) => inject({ kind: 'clock', node, offset }),
  driftClock: (node, ppm) => inject({ kind: 'drift', node, ppm }),
  spoilDisk: (nodes, fault) => inject({ ...fault, nodes }),
  rot: (nodes, corruption) => inject({ kind: 'disk-rot', nodes, corruption }),
  limit: (nodes, limit) => inject({ ...limit, nodes }),
  occupy: (nodes, count) => inject({ kind: 'connections', nodes, count }),
  control: (node, command, undo) => inject({ kind: 'control', node, command, undo }),
});
