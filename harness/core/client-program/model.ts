/** A client program that runs inside a run: in a container on its network, or as a Linux program in the simulator. */
import type { SystemContainer } from '../model/stack/container.ts';
import type { System } from '../model/target.ts';
import type { Completion, Json, JsonObject, Nanos, NodeId, VariantSettings } from '../model/types.ts';
import type { Refusal } from '../util/errors.ts';

/** The name of its container and of its log. No fault can name it. */
export const clientProgramId = 'client-program';

/** What a world needs to start the program. */
export interface ClientContainer {
  readonly container: SystemContainer;
  /** The port of the nodes that it connects to. Default: the first of each. */
  readonly port?: number | undefined;
}

export interface ProgramRequest {
  readonly action: string;
  readonly key: string | null;
  readonly input: Json;
  /** Further fields of the message, such as the `text` that a contract wants stored. */
  readonly extras?: JsonObject | undefined;
}

/** One client of the program. It belongs to one node, and has one request at a time. */
export interface ProgramClient {
  /** Resolves to `info` if the answer is late. Rejects if the program has failed. */
  invoke(request: ProgramRequest, timeout: Nanos): Promise<Completion>;
  /** Sends a request that stays open until the program ends it, or until the client is closed. */
  stream(request: ProgramRequest, onEvents: (events: Json) => void): Promise<Completion>;
  close(): void;
}

export interface RunningClientProgram {
  open(node: NodeId): ProgramClient;
  /** Sends one request over an idle client of the node, or over a new one. */
  ask(node: NodeId, request: ProgramRequest, timeout: Nanos): Promise<Completion>;
  /** Ends the run because of a mistake in the program. Returns the error, which has the end of the program's log. */
  refuse(problem: string, hint: string): Refusal;
}

/** `name:port` on the run's network, for each node that has a port. */
export function addressesFor(
  { port }: ClientContainer,
  nodes: readonly NodeId[],
  settingsOf: (node: NodeId) => Pick<SystemContainer, 'ports'> | undefined,
): Record<NodeId, string> {
  const ports = nodes.map((node) => [node, port ?? settingsOf(node)?.ports[0]]);
  return Object.fromEntries(ports.flatMap(([node, one]) => (one === undefined ? [] : [[node, `${node}:${one}`]])));
}

/** The containers of a system that are no nodes: its helpers, and its client program. */
export const otherContainersOf = (
  system: Pick<System, 'helpers' | 'clientProgram'> | undefined,
  nodes: readonly NodeId[],
  variant: VariantSettings,
): Readonly<Record<string, SystemContainer>> => ({
  ...system?.helpers?.(nodes, variant),
  ...(system?.clientProgram && { [clientProgramId]: system.clientProgram.container }),
});
