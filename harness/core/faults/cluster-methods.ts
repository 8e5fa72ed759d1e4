/** The deprecated per-fault methods of `Cluster`. Each delegates to `inject`, so no world implements them. */

import type { JsonObject, Nanos, NodeId } from '../model/types.ts';
import type { ActiveFault, Cluster } from './cluster.ts';
import type { Corruption, DiskFault, Disturbance, Grudge, Limit } from './faults.ts';

export interface ClusterMethods {
  /** @deprecated Use `inject({ kind: 'cut', grudge })`. */
  cut(grudge: Grudge): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'hold', grudge })`. */
  hold(grudge: Grudge): Promise<ActiveFault>;
  /** @deprecated Use `inject({ ...disturbance, nodes })`. */
  disturb(nodes: readonly NodeId[], disturbance: Disturbance): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'reset', nodes })`. */
  reset(nodes: readonly NodeId[]): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'kill', nodes })`. */
  kill(nodes: readonly NodeId[]): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'stop', nodes })`. */
  stop(nodes: readonly NodeId[]): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'wipe', nodes })`. */
  wipe(nodes: readonly NodeId[]): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'power', nodes })`. */
  powerCut(nodes: readonly NodeId[]): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'pause', nodes })`. */
  pause(nodes: readonly NodeId[]): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'clock', node, offset })`. */
  bendClock(node: NodeId, offset: Nanos): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'drift', node, ppm })`. */
  driftClock(node: NodeId, ppm: number): Promise<ActiveFault>;
  /** @deprecated Use `inject({ ...fault, nodes })`. */
  spoilDisk(nodes: readonly NodeId[], fault: DiskFault): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'disk-rot', nodes, corruption })`. */
  rot(nodes: readonly NodeId[], corruption: Corruption): Promise<ActiveFault>;
  /** @deprecated Use `inject({ ...limit, nodes })`. */
  limit(nodes: readonly NodeId[], limit: Limit): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'connections', nodes, count })`. */
  occupy(nodes: readonly NodeId[], count: number): Promise<ActiveFault>;
  /** @deprecated Use `inject({ kind: 'control', node, command, undo })`. */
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
