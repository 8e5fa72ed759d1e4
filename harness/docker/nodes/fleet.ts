/**
 * Creates the containers of a run and starts them in dependency order.
 *
 * If one fails, the error is thrown only after all the others have settled. Otherwise a container could appear after the run has
 * been removed.
 */
import type Docker from 'dockerode';
import type { SystemContainer } from '../../core/model/container.ts';
import type { NodeId } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { learnContainer } from '../../system/container-secrets.ts';
import { type EngineResources, limitsOf } from '../engine/resources.ts';
import { type NodeSettings, ports, settingsVariable } from '../entry/settings.ts';
import { type PackedFile, tarball } from '../images/tarball.ts';
import { defaultDataFolder } from '../storage/mounts.ts';
import type { Bind } from '../storage/volumes.ts';
import type { OutsideAccess } from '../stubs/outside.ts';
import { createTrusting } from '../stubs/trust.ts';
import { type ContainerNode, type ContainerNodeParts, createContainerNode } from './container-node.ts';
import { containerOptions } from './container-options.ts';
import { runHooks } from './hooks.ts';

/** The files of a mechanism's node, inside its data folder. */
export const nodeFolder = `${defaultDataFolder}/node`;

/** The container for a node of a mechanism. */
export const mechanismContainer = (settings: NodeSettings): SystemContainer => ({
  image: 'base',
  command: ['node', '/node.mjs'],
  environment: { [settingsVariable]: JSON.stringify(settings), NODE_OPTIONS: '--max-old-space-size=256' },
  ports: [ports.clients],
  dataFolder: defaultDataFolder,
});

export interface FleetOptions extends Pick<ContainerNodeParts, 'engine' | 'listener' | 'requireImage' | 'isOver'> {
  readonly run: string;
  readonly labels: Record<string, string>;
  readonly network: string;
  readonly isolated: boolean;
  readonly outside: OutsideAccess | undefined;
  readonly progress: ((text: string) => void) | undefined;
  readonly resources: EngineResources;
  readonly settings: ReadonlyMap<NodeId, SystemContainer>;
  readonly addresses: Readonly<Record<NodeId, string>>;
  readonly binds: ReadonlyMap<NodeId, readonly Bind[]>;
  /** Resolves the `image` of a setting to a reference. */
  imageOf(name: string): string;
  /** The program that the nodes of a mechanism run. */
  readonly program: string | undefined;
  /** Resolves when containers that depend on this one may start. */
  untilReady(node: ContainerNode, condition: 'healthy' | undefined): Promise<void>;
}

export async function launchFleet(options: FleetOptions): Promise<ContainerNode[]> {
  const launches = new Map<NodeId, Promise<ContainerNode>>();
  const launch = async (id: NodeId, setting: SystemContainer): Promise<ContainerNode> => {
    const { node, installTrust } = await createNode(id, setting, options);
    const dependencies = (setting.after ?? []).map(async (name) => {
      const dependency = (await launches.get(name)) as ContainerNode;
      const condition = setting.conditions?.[name];
      if (condition !== 'started') await options.untilReady(dependency, condition);
    });
    await Promise.all(dependencies);
    await installTrust();
    await node.start();
    const failure = await runHooks(node, 'post_start');
    if (failure === undefined) return node;
    throw new HarnessError({
      code: 'broken',
      message: `${failure}.`,
      hint: 'Fix that command, or remove it for the test.',
    });
  };
  for (const [id, setting] of options.settings) launches.set(id, launch(id, setting));
  await Promise.allSettled(launches.values());
  return Promise.all(launches.values());
}

async function createNode(id: NodeId, setting: SystemContainer, options: FleetOptions) {
  const { engine, program, progress } = options;
  const address = options.addresses[id] as string;
  const limits = limitsOf(setting, options.resources);
  const placement = { ...options, id, address, limits, binds: options.binds.get(id) ?? [] };
  const files: PackedFile[] = [
    ...(program === undefined ? [] : [{ name: 'node.mjs', bytes: program }]),
    ...(setting.mounts ?? []).flatMap((mount) =>
      'content' in mount ? [{ mode: 0o444, ...mount, name: mount.to.slice(1), bytes: mount.content }] : [],
    ),
  ];
  const createFrom = async (image: string) => {
    const warn = (text: string) => progress?.(`${id}: ${text}`);
    const made = await createTrusting(
      engine,
      containerOptions(setting, image, placement),
      options.outside?.authority,
      warn,
    );
    if (files.length > 0) await made.container.putArchive(tarball(files), { path: '/' });
    return made;
  };
  const create = async (image: string): Promise<Docker.Container> => {
    const made = await createFrom(image);
    await made.installTrust();
    return made.container;
  };
  const { container, installTrust } = await createFrom(options.imageOf(setting.image));
  const { secrets } = options.listener;
  if (program === undefined) learnContainer(secrets, { ...setting, environment: await environmentOf(container) });
  for (const hook of [...(setting.postStart ?? []), ...(setting.preStop ?? [])]) learnContainer(secrets, hook);
  // The nodes of a mechanism have no secrets, and their output must reach the history unchanged.
  const redact = program === undefined ? secrets.mask : (text: string) => text;
  const node = createContainerNode({ ...options, id, setting, address, limits, create, redact }, container);
  return { node, installTrust };
}

/** It includes the variables of the image. */
async function environmentOf(container: Docker.Container): Promise<Record<string, string>> {
  const { Config } = await container.inspect();
  return Object.fromEntries((Config.Env ?? []).map((line) => line.split(/=(.*)/s)));
}
