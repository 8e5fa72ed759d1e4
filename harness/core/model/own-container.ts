/** A handle on a container that the run has created. Rewinding deletes data, so it writes through nothing else. */

export interface OwnContainer {
  /** The loopback `host:port` of one of its ports. Rejects unless the engine says that it runs, with the labels of this run. */
  address(port: number): Promise<string>;
}
