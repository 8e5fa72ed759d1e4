import type { Connection } from '../core/model/target.ts';
import type { JsonObject, NodeId } from '../core/model/types.ts';

/** What a ready-made client brings along, so that the service's own `scenario` and `setup` cannot replace it by accident. */
export interface SelfContainedClient {
  /** Defaults for `scenario.workloadOptions`. */
  readonly workloadOptions: JsonObject;
  /** Runs once before the load of the client's workload, after `setup`. */
  prepare(connection: Connection, clientNodes: readonly NodeId[]): Promise<void>;
}
