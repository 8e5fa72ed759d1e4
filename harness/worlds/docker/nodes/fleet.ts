/** Creates the containers of a run. */

import type Docker from 'dockerode';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { NodeId } from '#harness/core/model/types';
import { assertionVariables, assertionVolume } from '#harness/core/self-checks/assertions';
import { learnContainer } from '../../common/container-secrets.ts';
import type { ClientPorts } from '../clients/client-ports.ts';
import { type EngineResources, limitsOf } from '../engine/resources.ts';
import { type NodeSettings, ports, settingsVariable } from '../entry/settings.ts';
import { type PackedFile, tarball } from '../images/tarball.ts';
import { defaultDataFolder, hostPath, normalFolder } from '../storage/mounts.ts';
import type { Bind } from '../storage/volumes.ts';
import { withLauncher } from '../store/launched.ts';
import type { OutsideAccess } from '../stubs/outside.ts';
import { createTrusting } from '../stubs/trust.ts';
import { containersByAddress } from './addresses.ts';
import { type ContainerNodeParts, createContainerNode } from './container-node.ts';
import { containerOptions } from './container-options.ts';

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
  readonly apiVersion: string;
  readonly run: string;
  readonly labels: Record<string, string>;
  readonly network: string;
  readonly clientPorts: ClientPorts;
  readonly isolated: boolean;
  /** See `WorldOptions.tracesStore`. */
  readonly tracesStore?: boolean;
  readonly outside: OutsideAccess | undefined;
  readonly progress: ((text: string) => void) | undefined;
  readonly resources: EngineResources;
  readonly addresses: Readonly<Record<NodeId, string>>;
  readonly binds: ReadonlyMap<NodeId, readonly Bind[]>;
  /** Resolves the `image` of a setting to a reference. */
  imageOf(name: string): string;
  /** The program that the nodes of a mechanism run. */
  readonly program: string | undefined;
}

/** Returns the node, and `installTrust`, which must be called right before its first start. */
export async function createNode(id: NodeId, setting: SystemContainer, options: FleetOptions) {
  const { engine, program, progress } = options;
  const address = options.addresses[id] as string;
  const ownAddresses = [...containersByAddress(options.addresses)].flatMap(([one, owner]) => (owner === id ? one : []));
  const limits = limitsOf(setting, options.resources);
  const { hostPorts, onState } = await options.clientPorts.add(id, setting, ownAddresses);
  const placement = { ...options, id, address, hostPorts, limits, binds: options.binds.get(id) ?? [] };
  const filesOf = ({ mounts = [] }: SystemContainer): PackedFile[] => [
    ...(program === undefined ? [] : [{ name: 'node.mjs', bytes: program }]),
    ...mounts.flatMap((mount) =>
      'content' in mount ? [{ mode: 0o444, ...mount, name: mount.to.slice(1), bytes: mount.content }] : [],
    ),
  ];
  const createFrom = async (image: string, current: SystemContainer, at = address) => {
    const files = filesOf(current);
    const warn = (text: string) => progress?.(`${id}: ${text}`);
    const { environment } = current;
    const added = options.listener.assertions && assertionVariables(environment, assertionVolume);
    const usual = containerOptions({ ...current, environment: { ...added, ...environment } }, image, {
      ...placement,
      address: at,
      binds: bindsAfter(placement.binds, setting, current),
    });
    if (added !== undefined) usual.Volumes = { [assertionVolume]: {} };
    const made = await createTrusting(
      engine,
      options.tracesStore ? await withLauncher(engine, usual) : usual,
      options.outside?.authority,
      warn,
    );
    if (files.length > 0) await made.container.putArchive(await tarball(files), { path: '/' });
    return made;
  };
  const create = async (image: string, next: SystemContainer, at: string): Promise<Docker.Container> => {
    const made = await createFrom(image, next, at);
    learnContainer(options.listener.secrets, { ...next, environment: await environmentOf(made.container) });
    await made.installTrust();
    return made.container;
  };
  const { container, installTrust } = await createFrom(options.imageOf(setting.image), setting);
  if (options.tracesStore) await installTrust();
  const { secrets } = options.listener;
  if (program === undefined) learnContainer(secrets, { ...setting, environment: await environmentOf(container) });
  for (const hook of [...(setting.postStart ?? []), ...(setting.preStop ?? [])]) learnContainer(secrets, hook);
  // The nodes of a mechanism have no secrets, and their output must reach the history unchanged.
  const redact = program === undefined ? secrets.mask : (text: string) => text;
  const node = createContainerNode(
    { ...options, id, setting, address, limits, hostPorts, onState, create, redact },
    container,
  );
  return { node, installTrust };
}

/** A later container has the binds of the first, except where it mounts another folder of the host. */
function bindsAfter(binds: readonly Bind[], first: SystemContainer, { mounts = [] }: SystemContainer): Bind[] {
  const added = mounts.filter((mount) => !first.mounts?.includes(mount)).filter((mount) => 'from' in mount);
  const targetOf = (bind: Bind): string | undefined => (typeof bind === 'string' ? bind.split(':')[1] : bind.Target);
  return [
    ...binds.filter((bind) => !added.some(({ to }) => normalFolder(to) === targetOf(bind))),
    ...added.map(({ from, to }) => `${hostPath(from)}:${normalFolder(to)}:ro`),
  ];
}

/** It includes the variables of the image. */
async function environmentOf(container: Docker.Container): Promise<Record<string, string>> {
  const { Config } = await container.inspect();
  return variablesIn(Config.Env);
}

export const variablesIn = (lines: readonly string[] | null): Record<string, string> =>
  Object.fromEntries((lines ?? []).filter((line) => line.includes('=')).map((line) => line.split(/=(.*)/s)));
