/**
 * The real world: every node a container on a private network, real sockets, real files, real kills, and the machine's
 * monotonic clock.
 *
 * Nothing here touches the machine itself. The controller speaks to the engine's API and to loopback; what
 * needs privileges is done by the run's fault agent, which also removes everything when the controller dies.
 */
import { randomBytes } from 'node:crypto';
import { Agent } from 'node:http';
import { assembledNote, type NodeId } from '../core/model/types.ts';
import type { World, WorldOptions } from '../core/model/world.ts';
import { HarnessError } from '../core/util/errors.ts';
import { createRandom } from '../core/util/random.ts';
import type { AgentLink } from './agent-link.ts';
import { createCluster } from './cluster.ts';
import {
  connectEngine,
  type Engine,
  ownerLabel,
  reasonOf,
  requireEngine,
  runLabel,
  statusOf,
} from './engine/engine.ts';
import { owner } from './engine/owner.ts';
import { removeAll } from './engine/sweep.ts';
import { ports } from './entry/settings.ts';
import { prepare } from './images/preparation.ts';
import { untilAssembled, untilLinked } from './nodes/assembly.ts';
import type { ContainerNode } from './nodes/container-node.ts';
import { ask } from './nodes/http.ts';
import { createHearing } from './nodes/log-collector.ts';
import { type Started, startUp } from './nodes/start-up.ts';
import { createRunClock, type RunClock } from './run-clock.ts';

export interface DockerOptions {
  readonly engine?: Engine;
  /** Give each node a disk of its own whose power can be cut: costs a tenth of a second a node, and loop devices. */
  readonly powerCuttable?: boolean;
  /** Source of the program that runs nodes, when it is not the one that knows all targets that ship with pitchpole. */
  readonly entry?: string;
  /** Told what takes long: images that are made. */
  readonly progress?: (text: string) => void;
  /** Never contact an image registry. Default: the value of `PITCHPOLE_OFFLINE`. */
  readonly offline?: boolean | undefined;
  /** Leave containers and network in place after the run; the next sweep takes them when this process has ended. */
  readonly keep?: boolean;
}

export interface DockerWorld extends World {
  /** The run's id, under which the engine lists its parts: label `pitchpole.run`. */
  readonly runId: string;
}

export async function createDockerWorld(options: WorldOptions & DockerOptions): Promise<DockerWorld> {
  const { target, variant, roles, recorder, progress, entry, keep = false, powerCuttable: disks = false } = options;
  const engine = options.engine ?? connectEngine();
  await requireEngine(engine);
  const prepared = await prepare(options, { engine, progress, offline: options.offline });
  const run = randomBytes(4).toString('hex');
  const labels = { [runLabel]: run, [ownerLabel]: owner() };
  const http = new Agent({ keepAlive: true });
  const clock = createRunClock();
  const logOf = options.logs === undefined ? undefined : (node: NodeId): string => `${options.logs}.${node}.log`;
  const hearing = createHearing(options, prepared, clock, logOf);

  let agent: AgentLink | undefined;
  let standing: readonly ContainerNode[] = [];
  const close = async (): Promise<void> => {
    if (clock.isOver()) return;
    clock.end();
    http.destroy();
    try {
      if (keep) {
        for (const node of standing) node.detach();
        await agent?.release();
      } else await agent?.finish();
    } finally {
      if (!keep) await removeAll(engine, run);
      hearing.close();
    }
  };

  try {
    const started = await startUp({
      ...options,
      engine,
      run,
      labels,
      prepared,
      http,
      disks,
      entry,
      progress,
      logOf,
      listener: hearing.listener,
      isOver: clock.isOver,
      onAgent(link) {
        agent = link;
      },
    });
    const { nodes } = started;
    const byId = new Map(nodes.map((node) => [node.id, node]));
    standing = [...nodes, ...started.helpers];
    const mainPort = (id: NodeId): number | undefined => byId.get(id)?.setting.ports[0];
    const proof = await untilAssembled({ ...options, nodes, mainPort });
    await untilLinked({ ...options, nodes }, http);
    clock.begin();
    for (const { id: node } of nodes) recorder.event({ at: 0, node, kind: 'started' });
    if (proof !== undefined && nodes[0] !== undefined) {
      recorder.event({ at: 0, node: nodes[0].id, kind: 'note', name: assembledNote, data: proof });
    }
    const cluster = createCluster({
      ...{ target, variant, roles, recorder, http, disks, now: clock.now, acted: clock.act, closed: clock.isOver },
      ...{ agent: started.agent, abilities: started.abilities, isBehind: prepared.isBehind },
      nodes: byId,
      resources: prepared.resources,
      portOf: mainPort,
      folderOf: (id) => byId.get(id)?.setting.dataFolder ?? '',
    });
    return {
      kind: 'docker',
      runId: run,
      cluster,
      now: clock.now,
      at: clock.at,
      connection: connectionsTo(options, started, clock, http),
      async run(finished) {
        const trouble = (): HarnessError | undefined => started.agent.trouble() ?? hearing.trouble();
        await clock.until(() => finished() || trouble() !== undefined);
        const found = trouble();
        if (found !== undefined) throw found;
        if (!clock.isOver()) await hearing.hearAll(nodes, http);
      },
      close,
    };
  } catch (error) {
    await close().catch(() => {});
    throw error instanceof HarnessError ? error : brokenWorld(target.name, error);
  }
}

/** How clients reach nodes and helpers: through their published ports on loopback. */
function connectionsTo(
  { seed, roles }: WorldOptions,
  { nodes, helpers }: Started,
  { now, at, act, isOver }: RunClock,
  http: Agent,
): World['connection'] {
  const random = createRandom(seed);
  const ids = Object.keys(roles);
  const reachable = new Map([...nodes, ...helpers].map((node) => [node.id, node]));
  /** A container by its name, or all that have the name as an alias, such as the replicas of a service. */
  const containersNamed = (name: string): readonly ContainerNode[] => {
    const exact = reachable.get(name);
    return exact === undefined
      ? [...reachable.values()].filter(({ setting }) => setting.aliases?.includes(name))
      : [exact];
  };
  return (process, node) => ({
    ...{ process, node, nodes: ids, now },
    random: random.split(`client:${process}`),
    after: (delay, action) => at(now() + delay, action),
    request(to, body, timeout, done) {
      const finish: typeof done = (reply) => {
        if (isOver()) return;
        done(reply);
        act();
      };
      const port = reachable.get(to)?.port(ports.clients);
      // A port that a dead node had may belong to another by now, so it is not even tried.
      if (port === undefined) setImmediate(finish, { kind: 'refused', reason: `${to} is down` });
      else ask({ agent: http, port, method: 'POST', path: '/request', body, timeoutMs: timeout / 1e6 }, finish);
    },
    // While a node is down this is a port on which nothing listens, and which fetch does not forbid, as it does 1.
    address(to, port) {
      const named = containersNamed(to);
      const running = named.filter((container) => container.running());
      const chosen = running[process % running.length];
      return `127.0.0.1:${chosen?.port(port ?? chosen.setting.ports[0] ?? 0) ?? 2}`;
    },
  });
}

const brokenWorld = (target: string, cause: unknown): HarnessError =>
  new HarnessError({
    code: statusOf(cause) === 404 ? 'missing' : 'broken',
    message: `The containers of \`${target}\` did not come up (${reasonOf(cause)}).`,
    hint: `Run \`pitchpole doctor\` to see what this machine can do.`,
    cause,
  });
