/** The state of one simulated process, from its start until it dies. */
import type { Node } from '../../core/model/node.ts';
import type { Nanos } from '../../core/model/types.ts';
import { createRequests, type OpenRequests } from './network/open-requests.ts';

export interface Process {
  readonly incarnation: number;
  /** Undefined if the factory threw. */
  node: Node | undefined;
  /** `start` has been called, or is queued because the process started paused. */
  started: boolean;
  alive: boolean;
  /** The end of the current stall (`stalls.ts`). */
  busyUntil: Nanos;
  /** The harness is inspecting the node. Clock reads must not cause stalls, or observing would change the run. */
  isObserved: boolean;
  /** A plain object instead of a `Map`, because it is copied for every observation. */
  readonly metrics: Record<string, number>;
  readonly requests: OpenRequests;
  /** The events that arrived while the process was paused or stalled. */
  readonly inbox: { readonly action: (subject: never) => unknown; readonly subject: unknown }[];
}

export const createProcess = (incarnation: number): Process => ({
  incarnation,
  node: undefined,
  started: false,
  alive: true,
  busyUntil: 0,
  isObserved: false,
  metrics: {},
  requests: createRequests(),
  inbox: [],
});
