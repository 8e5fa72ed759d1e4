/**
 * Brings the containers of a run up: the private network, the disks, one container a node.
 *
 * Whatever fails, everything that was begun is waited for before the failure is told. Otherwise a container
 * could come up after the run was removed.
 */
import { randomBytes } from 'node:crypto';
import type Docker from 'dockerode';
import type { SystemContainer } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import type { AgentLink } from '../agent-link.ts';
import { type Engine, reasonOf } from '../engine/engine.ts';
import { type NodeSettings, ports, settingsVariable } from '../entry/settings.ts';
import { tarball } from '../images/tarball.ts';
import { type ContainerNode, createContainerNode, type NodeListener } from './container-node.ts';
import { containerOptions, limits, sharedVolumesOf } from './container-options.ts';
import { createRedactor } from './secrets.ts';

/** Of a node's own disk; what is not written takes no room. etcd alone sets 128 aside before it serves. */
const diskMegabytes = 512;
/** Where durable data is, and within it the files of a mechanism's node. */
export const dataFolder = '/data';
export const nodeFolder = '/data/node';

/** The container of one of our own mechanisms' nodes. */
export const mechanismContainer = (settings: NodeSettings): SystemContainer => ({
  image: 'base',
  command: ['node', '/node.mjs'],
  environment: { [settingsVariable]: JSON.stringify(settings), NODE_OPTIONS: '--max-old-space-size=256' },
  ports: [ports.clients],
  dataFolder,
});

export interface FleetOptions {
  readonly engine: Engine;
  readonly run: string;
  readonly labels: Record<string, string>;
  readonly ids: readonly NodeId[];
  readonly network: string;
  readonly addresses: Readonly<Record<NodeId, string>>;
  /** Reference of the image that a setting names. */
  imageOf(name: string): string;
  setting(id: NodeId): SystemContainer;
  /** What our own nodes run. */
  readonly program: string | undefined;
  /** Names of the nodes' volumes, where they have disks of their own. */
  readonly volumes: ReadonlyMap<NodeId, string> | undefined;
  readonly listener: NodeListener;
  /** Resolves when it serves: others wait for that. */
  served(node: ContainerNode): Promise<void>;
}

/** All nodes, started in the order that they ask for. */
export async function launchFleet(options: FleetOptions): Promise<ContainerNode[]> {
  const { engine, run, labels, ids } = options;
  const settings = ids.map((id) => options.setting(id));
  for (const Name of sharedVolumesOf(settings, run)) await engine.createVolume({ Name, Labels: labels });
  const launches = new Map<NodeId, Promise<ContainerNode>>();
  const turn = async (others: readonly NodeId[]): Promise<void> => {
    await Promise.all(others.map(async (other) => options.served((await launches.get(other)) as ContainerNode)));
  };
  for (const id of ids) launches.set(id, launch(id, options, turn));
  await Promise.allSettled(launches.values());
  return Promise.all(launches.values());
}

async function launch(
  id: NodeId,
  options: FleetOptions,
  turn: (others: readonly NodeId[]) => Promise<void>,
): Promise<ContainerNode> {
  const { engine, run, labels, addresses, program, listener } = options;
  const setting = options.setting(id);
  const volume = options.volumes?.get(id) ?? (await makeVolume(engine, run, labels, id));
  const address = addresses[id] as string;
  const place = { id, run, labels, network: options.network, address, volume };
  const create = async (image: string): Promise<Docker.Container> => {
    const folder = setting.dataFolder ?? dataFolder;
    const container = await engine.createContainer(containerOptions(setting, image, { ...place, folder }));
    if (program !== undefined) {
      await container.putArchive(tarball([{ name: 'node.mjs', bytes: program }]), { path: '/' });
    }
    return container;
  };
  const container = await create(options.imageOf(setting.image));
  // Our own nodes are given no secrets, and what they note has to arrive as it is.
  const redact = program === undefined ? createRedactor(await environmentOf(container)) : undefined;
  const { memory = limits.Memory } = setting;
  const node = createContainerNode(
    { engine, id, address, memory, listener, create, ...defined({ redact }) },
    container,
  );
  await turn(setting.after ?? []);
  await node.start();
  return node;
}

const volumeOf = (run: string, id: NodeId): string => `pitchpole-${run}-${id}`;

/**
 * A place for the data of a node without a disk of its own. Of a volume every engine says where it is, also while the node is
 * down; of the layer that a container writes to not all do (Docker 29 with containerd's images).
 */
async function makeVolume(engine: Engine, run: string, Labels: Record<string, string>, id: NodeId): Promise<string> {
  const Name = volumeOf(run, id);
  await engine.createVolume({ Name, Labels });
  return Name;
}

/** What its process is given, also by its image; and ours, of which clients may have told it. */
async function environmentOf(container: Docker.Container): Promise<(readonly [string, string | undefined])[]> {
  const { Config } = await container.inspect();
  const own = (Config.Env ?? []).map((line) => {
    const [name = '', ...value] = line.split('=');
    return [name, value.join('=')] as const;
  });
  return [...own, ...Object.entries(process.env)];
}

/** A file system of its own for each node, which the engine mounts like any volume; names of the volumes. */
export async function makeDisks(
  engine: Engine,
  agent: AgentLink,
  run: string,
  labels: Record<string, string>,
  ids: readonly NodeId[],
): Promise<ReadonlyMap<NodeId, string>> {
  const volumes = new Map<NodeId, string>();
  for (const id of ids) {
    const { device = '' } = await agent.ask({ do: 'disk', node: id, megabytes: diskMegabytes });
    const Name = volumeOf(run, id);
    // Without its kindness to programs that forget to sync before they rename.
    const DriverOpts = { type: 'ext4', device, o: 'noauto_da_alloc' };
    await engine.createVolume({ Name, Driver: 'local', DriverOpts, Labels: labels });
    volumes.set(id, Name);
  }
  return volumes;
}

/**
 * A network of our own, with addresses from the range that is set aside for benchmarks (RFC 2544), so that no laptop's
 * own networks are shadowed. Nodes keep their addresses over restarts, which only a chosen subnet allows.
 */
export async function createNetwork(
  engine: Engine,
  name: string,
  Labels: Record<string, string>,
): Promise<{ name: string; prefix: string }> {
  const first = randomBytes(1)[0] as number;
  for (let attempt = 0; attempt < 256; attempt++) {
    const prefix = `198.19.${(first + attempt) % 256}`;
    try {
      await engine.createNetwork({
        ...{ Name: name, Driver: 'bridge', Labels, CheckDuplicate: true },
        IPAM: { Driver: 'default', Config: [{ Subnet: `${prefix}.0/24` }] },
        // Nobody beyond this machine answers nodes. The machine itself does, where something listens on all its addresses.
        Options: {
          'com.docker.network.bridge.enable_ip_masquerade': 'false',
          // So that the machine's interfaces and the engine's rules tell whose they are.
          'com.docker.network.bridge.name': name.replace('pitchpole-', 'pp-'),
        },
      });
      return { name, prefix };
    } catch (error) {
      if (!isTaken(reasonOf(error))) throw error;
    }
  }
  throw new Error('all 256 networks of 198.19.0.0/16 are in use');
}

/** Docker's words for a subnet that is in use, and Podman's (netavark, CNI). Exported for its test. */
export const isTaken = (refusal: string): boolean => /overlap|is already (being )?used|is being used by/i.test(refusal);
