/**
 * Finds and removes the leftovers of dead controllers by label. Skips runs whose controller is alive or whose agent is
 * still cleaning up.
 */
import { type EngineCall, removeRun, withOwnLabel } from '../agent/removal.ts';
import { startReplacement } from '../agent-link.ts';
import { baseReference } from '../images/images.ts';
import { type Engine, ownerLabel, partLabel, reasonOf, runLabel, statusOf } from './engine.ts';
import { ownerStatus } from './owner.ts';

export interface RunResources {
  readonly run: string;
  readonly owner: string;
  readonly parts: readonly Part[];
  /** `alive`: the controller is running. `healing`: the agent is cleaning up. `dead`: ready to be removed. */
  readonly state: 'alive' | 'healing' | 'dead';
  /** Why removal failed. Set only by `sweep`. */
  readonly stuck?: string;
}

interface Part {
  readonly kind: 'container' | 'network' | 'volume';
  readonly name: string;
  readonly running: boolean;
  readonly agent: boolean;
  /** Seconds since 1970. */
  readonly created: number;
}

/** If the owner's status is unknown, a run without an agent counts as dead after this time. */
const graceSeconds = 60;

/** Lists the resources of all runs on the engine. */
export async function findRunResources(engine: Engine): Promise<RunResources[]> {
  const filters = { label: [runLabel] };
  const [containers, networks, volumes] = await Promise.all([
    engine.listContainers({ all: true, filters }),
    engine.listNetworks({ filters }),
    engine.listVolumes({ filters }),
  ]);
  const runs = new Map<string, { owner: string; parts: Part[] }>();
  const add = (labels: Readonly<Record<string, string>> | null | undefined, part: Part): void => {
    const run = labels?.[runLabel];
    if (run === undefined) return;
    const entry = runs.get(run) ?? { owner: '', parts: [] };
    runs.set(run, entry);
    entry.owner ||= labels?.[ownerLabel] ?? '';
    entry.parts.push(part);
  };
  for (const { Labels, Names, State, Created, Id } of await withOwnLabel(callThrough(engine), containers, runLabel)) {
    const agent = Labels[partLabel] === 'agent';
    add(Labels, {
      kind: 'container',
      name: Names[0]?.slice(1) ?? Id,
      running: State === 'running',
      agent,
      created: Created,
    });
  }
  for (const { Labels, Name, Created } of networks) {
    const created = Created === undefined ? 0 : Date.parse(String(Created)) / 1000;
    add(Labels, { kind: 'network', name: Name, running: false, agent: false, created });
  }
  for (const { Labels, Name } of volumes.Volumes ?? []) {
    add(Labels, { kind: 'volume', name: Name, running: false, agent: false, created: 0 });
  }
  return [...runs].map(([run, { owner, parts }]) => ({ run, owner, parts, state: stateOf(owner, parts) }));
}

/** Exported for its test. */
export function stateOf(owner: string, parts: readonly Part[], nowSeconds = Date.now() / 1000): RunResources['state'] {
  const status = ownerStatus(owner);
  if (status === 'alive') return 'alive';
  if (parts.some(({ agent, running }) => agent && running)) return 'healing';
  const newest = Math.max(...parts.map(({ created }) => created));
  return status === 'dead' || nowSeconds - newest > graceSeconds ? 'dead' : 'alive';
}

/**
 * Removes the leftovers of dead runs and returns all runs found. The engine may hold a resource until it is restarted,
 * such as a network with a stale endpoint. That is reported in `stuck` and does not block other runs.
 * @param limitMs how long to retry rejected removals, per run
 */
export async function sweep(engine: Engine, limitMs?: number): Promise<RunResources[]> {
  const swept: RunResources[] = [];
  for (const resources of await findRunResources(engine)) {
    if (resources.state === 'dead') {
      const stuck = await removeResources(engine, resources, limitMs).then(() => undefined, reasonOf);
      swept.push(stuck === undefined ? resources : { ...resources, stuck });
    } else {
      swept.push(resources);
    }
  }
  return swept;
}

/** Removes all resources of one run, regardless of its owner. */
export async function removeAll(engine: Engine, run: string): Promise<void> {
  const resources = (await findRunResources(engine)).find((other) => other.run === run);
  if (resources !== undefined) await removeResources(engine, resources);
}

async function removeResources(engine: Engine, { run, parts }: RunResources, limitMs?: number): Promise<void> {
  const agent = parts.find((part) => part.agent);
  // Releasing disks needs privileges, and the dead agent's journal lists them.
  if (agent !== undefined && !agent.running)
    await startReplacement(engine, run, baseReference(), agent.name).catch(() => {});
  // The engine can remove everything else.
  await removeRun(callThrough(engine), `${runLabel}=${run}`, limitMs === undefined ? {} : { limitMs });
}

/** Adapts the client library to `EngineCall`. */
const callThrough =
  (engine: Engine): EngineCall =>
  (method, path) =>
    new Promise((resolve, reject) => {
      const options = {
        method,
        // The library drops the last character of a path that already has a query.
        path: path.includes('?') ? `${path}&` : path,
        statusCodes: { 200: true, 201: true, 204: true },
      };
      engine.modem.dial(options, (error: unknown, body: unknown) => {
        const status = statusOf(error);
        if (status !== undefined) resolve({ status, body: reasonOf(error) });
        else if (error === null || error === undefined) resolve({ status: 200, body });
        else reject(error);
      });
    });
