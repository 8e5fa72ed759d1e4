/**
 * Creates the volumes of a run: one for each data folder, the named ones, and the copies of the host's files. The host's own
 * paths are only ever mounted read-only.
 */

import type Docker from 'dockerode';
import { sumBy } from 'es-toolkit';
import type { Mount, SystemContainer } from '#harness/core/model/stack/container';
import type { NodeId } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import { hasApi } from '../agent/api-version.ts';
import type { AgentLink } from '../agent-link.ts';
import { type Copier, copiedFile, copyInto, measure, type Size, type Source } from './copies.ts';
import { hostPath, kindOf } from './mounts.ts';

export interface VolumeOptions extends Copier {
  readonly run: string;
  /** The result of `completeMounts` for each container. */
  readonly settings: ReadonlyMap<NodeId, SystemContainer>;
  /** The nodes whose data folder is on a disk that can lose power, and the agent that creates those disks. */
  readonly disks: { readonly agent: AgentLink; readonly nodes: readonly NodeId[] } | undefined;
  readonly progress: ((text: string) => void) | undefined;
}

/** An entry of the engine's `Binds`, or of its `Mounts` for what the short form cannot express. */
export type Bind = string | Docker.MountSettings;

interface Volume {
  /** The container whose data folder this is. */
  readonly owner?: NodeId;
  readonly source?: Source;
}

/** Free space on a node's own disk. The image is sparse, and etcd alone allocates 128 MiB before it is ready. */
const freeMegabytes = 512;

export async function createVolumes(options: VolumeOptions): Promise<Map<NodeId, readonly Bind[]>> {
  await requireSubpaths(options);
  const { engine, labels, disks, progress } = options;
  const { volumes, mounts } = planVolumes(options);
  const copies = [...volumes].flatMap(([volume, { source }]) =>
    source === undefined || kindOf(source.path) === 'missing' ? [] : [{ ...source, volume }],
  );
  const sizes = await measure(options, copies);
  const sources = new Map<string, string>();
  for (const [Name, { owner, source }] of volumes) {
    const size = sizes[copies.findIndex(({ volume }) => volume === Name)];
    const disk = owner !== undefined && disks?.nodes.includes(owner) ? await diskFor(owner, disks.agent, size) : {};
    await engine.createVolume({ Name, Labels: labels, ...disk });
    // The engine mounts volumes only on folders, so a copied file is mounted by its path in the engine's storage.
    if (source !== undefined && kindOf(source.path) === 'file') {
      sources.set(Name, `${(await engine.getVolume(Name).inspect()).Mountpoint}/${copiedFile}`);
    }
  }
  const megabytes = Math.round(sumBy(sizes, ({ bytes }) => bytes) / 2 ** 20);
  if (megabytes >= 100) progress?.(`copying ${megabytes} MiB of writable mounts for this run`);
  await copyInto(options, copies);

  const bindOf = ({ source, mount }: PlannedMount): Bind => {
    const isReadOnly = 'from' in mount || mount.writable === false;
    // Like the bind mount that it stands for, a copy hides the image's files even if it is empty.
    const hidesImage = 'copy' in mount ? !sources.has(source) : 'volume' in mount && mount.noCopy === true;
    if ('subpath' in mount) {
      const VolumeOptions = {
        Subpath: mount.subpath,
        NoCopy: hidesImage,
        Labels: labels,
        DriverConfig: { Name: 'local', Options: {} },
      };
      return { Type: 'volume', Source: source, Target: mount.to, ReadOnly: isReadOnly, VolumeOptions };
    }
    const modes = [...(isReadOnly ? ['ro'] : []), ...(hidesImage ? ['nocopy'] : [])];
    return [sources.get(source) ?? source, mount.to, ...(modes.length > 0 ? [modes.join(',')] : [])].join(':');
  };
  return new Map([...mounts].map(([id, planned]) => [id, planned.map(bindOf)]));
}

/** An older engine would silently mount the whole volume. */
async function requireSubpaths({ engine, settings }: VolumeOptions): Promise<void> {
  const [id] = [...settings].find(([, { mounts }]) => mounts?.some((mount) => 'subpath' in mount)) ?? [];
  if (id === undefined) return;
  const { ApiVersion } = await engine.version();
  if (hasApi(ApiVersion, '1.45')) return;
  const message = `\`${id}\` mounts a \`subpath\` of a volume, which this engine (API ${ApiVersion}) does not support.`;
  throw new HarnessError({
    code: 'bad-usage',
    message,
    hint: 'Use Docker Engine 26 or later, or mount a whole volume.',
  });
}

interface PlannedMount {
  /** The name of a volume, or a path on the host. */
  readonly source: string;
  readonly mount: Mount;
}

function planVolumes({ run, settings }: VolumeOptions) {
  const volumes = new Map<string, Volume>();
  const declare = (name: string, volume: Volume): string => {
    volumes.set(`pitchpole-${run}-${name}`, volume);
    return `pitchpole-${run}-${name}`;
  };
  const copied: string[] = [];
  const sourceOf = (id: NodeId, mount: Mount, isData: boolean): string | undefined => {
    if ('content' in mount) return undefined;
    if ('from' in mount) return hostPath(mount.from);
    if ('volume' in mount) return declare(`shared-${mount.volume}`, isData ? { owner: id } : {});
    const source = { path: hostPath(mount.copy), maxBytes: mount.maxBytes };
    if (isData) return declare(id, { owner: id, source });
    if (!copied.includes(source.path)) copied.push(source.path);
    return declare(`copy.${copied.indexOf(source.path)}`, { source });
  };
  const mounts = new Map<NodeId, PlannedMount[]>();
  for (const [id, { dataFolder, mounts: given = [] }] of settings) {
    const planned = given.flatMap((mount) => {
      const source = sourceOf(id, mount, mount.to === dataFolder);
      return source === undefined ? [] : [{ source, mount }];
    });
    // A volume, because the agent must find the data while the node is down. Not every engine says where a container's layer is.
    if (dataFolder !== undefined && !given.some(({ to }) => to === dataFolder)) {
      planned.unshift({ source: declare(id, { owner: id }), mount: { volume: id, to: dataFolder } });
    }
    mounts.set(id, planned);
  }
  return { volumes, mounts };
}

async function diskFor(node: NodeId, agent: AgentLink, { bytes, files }: Size = { bytes: 0, files: 0 }) {
  // Each file takes at least one block, and ext4 needs about a tenth for itself.
  const megabytes = freeMegabytes + Math.ceil(((bytes + 4096 * files) * 1.1) / 2 ** 20);
  const { device = '' } = await agent.ask({ do: 'disk', node, megabytes, files });
  // By default ext4 protects programs that forget to sync before a rename.
  return { Driver: 'local', DriverOpts: { type: 'ext4', device, o: 'noauto_da_alloc' } };
}
