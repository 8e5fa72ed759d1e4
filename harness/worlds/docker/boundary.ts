/** Decides what a run's containers may reach outside it, has the fault agent block the rest, and notes what it has blocked. */

import { type AllowedAddress, blockedConnectionNote } from '../../core/model/stack/allowed-address.ts';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import type { Nanos, NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import { errorMessage, HarnessError } from '../../core/util/errors.ts';
import type { Opening } from './agent/protocol.ts';
import type { AgentLink } from './agent-link.ts';
import { containersByAddress } from './nodes/addresses.ts';

export interface Boundary {
  /** Whether any address outside the run is allowed. */
  readonly hasOpenings: boolean;
  /** Call it before any container starts. */
  close(agent: AgentLink, prefix: string, addresses: Readonly<Record<NodeId, string>>): Promise<void>;
}

interface BoundaryOptions extends Pick<WorldOptions, 'target' | 'recorder'> {
  readonly run: string;
  readonly containers: ReadonlyMap<NodeId, SystemContainer>;
  readonly allowed?: readonly AllowedAddress[] | undefined;
  readonly progress?: ((text: string) => void) | undefined;
  now(): Nanos;
}

export const anyAddress = '0.0.0.0/0';
const maxNamed = 50;

/** Undefined for a mechanism, whose nodes run only our own code. */
export function createBoundary(options: BoundaryOptions): Boundary | undefined {
  const { target, run, containers } = options;
  if (target.system === undefined) return undefined;
  const isIsolated = target.system.isolated === true;
  const allowed = isIsolated ? [] : (options.allowed ?? []);
  const isInternal = (id: NodeId): boolean => containers.get(id)?.internal === true;
  const allowsAll = allowed.some(({ address, port }) => address === anyAddress && port === undefined);
  const close: Boundary['close'] = async (agent, prefix, addresses) => {
    const ids = Object.keys(addresses);
    if (allowsAll && !ids.some(isInternal)) return;
    // The engine's resolver asks its name servers from inside a container.
    const lookups: Opening = { from: anyAddress, to: anyAddress, port: 53, onlyUdp: true };
    const openings = [...containersByAddress(addresses)]
      .filter(([, id]) => !isInternal(id))
      .flatMap(([from]) => allowed.map(({ address, port }) => ({ from, to: address, ...defined({ port }) })));
    noteBlocked(options, agent, addresses);
    await agent
      .ask({ do: 'boundary', bridge: `pp-${run}`, prefix, openings: isIsolated ? [] : [lookups, ...openings] })
      .catch(refuseEngine);
  };
  return { hasOpenings: allowed.length > 0, close };
}

function noteBlocked(
  { recorder, progress, now }: BoundaryOptions,
  agent: AgentLink,
  addresses: Readonly<Record<NodeId, string>>,
): void {
  const nodes = containersByAddress(addresses);
  let named = 0;
  agent.onEvent(({ blocked }) => {
    const node = nodes.get(blocked?.from ?? '');
    if (blocked === undefined || node === undefined || named++ >= maxNamed) return;
    recorder.event({ at: now(), node, kind: 'note', name: blockedConnectionNote, data: blocked.to });
    progress?.(`blocked a connection of ${node} to ${blocked.to}, which is outside the run (see --allow-address)`);
  });
}

function refuseEngine(cause: unknown): never {
  throw new HarnessError({
    code: 'missing',
    message: `This engine cannot keep the containers from reaching this machine and its network (${errorMessage(cause)}).`,
    hint: `Use Docker Engine or Docker Desktop, or accept that with \`--allow-address ${anyAddress}\`.`,
    cause,
  });
}
