/** Prepares the Linux programs of a service: their images, their mounts, and what a replay must know about them. */
import { existsSync } from 'node:fs';
import { once } from 'es-toolkit';
import { clientProgramId } from '#harness/core/client-program/model';
import { changedContainer, combinationsOf } from '#harness/core/model/stack/changed-container';
import {
  type ContainerChangeName,
  containerChangeNames,
  type Mount,
  type SystemContainer,
} from '#harness/core/model/stack/container';
import type { System } from '#harness/core/model/target';
import { emptyRootId, type NodeId, type Provenance, type UsedImage } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import type { ImageRequest } from '#harness/worlds/docker/images/export';
import { completeMounts, normalFolder } from '#harness/worlds/docker/storage/mounts';
import { rehearse } from '../../linux/first-start/rehearse.ts';
import type { SavedStart } from '../../linux/first-start/saved-start.ts';
import { openHost } from '../../linux/host.ts';
import { type HostLayer, hostLayer } from '../../linux/image/host-layer.ts';
import { layerOf, textEntry } from '../../linux/image/layer.ts';
import type { LayerMount, LinuxOptions } from '../../linux/options.ts';
import { linuxProgram } from '../../linux/program.ts';
import type { DeployedProgram } from '../../programs/deployment.ts';
import { mountSource } from '../mounts.ts';
import type { LinuxPlan } from '../plan.ts';
import { refusal } from '../refusal.ts';
import { type Root, rootOf, whatNeedsImage } from './root.ts';
import { linuxOptionsOf } from './settings.ts';
import { startDateFor } from './start-date.ts';

export type { ImageRequest };

export interface LinuxPrograms {
  readonly provenance: Provenance;
  /** How the run differs from one on containers, one sentence each. */
  readonly notices: readonly string[];
  deploy(id: NodeId, ofRun: RunOptions): Promise<DeployedProgram>;
  /** Only the first call takes time. @param ids all containers, in the order in which they are deployed */
  savedStarts(ids: readonly NodeId[]): Promise<ReadonlyMap<NodeId, SavedStart>>;
}

type RunOptions = Pick<LinuxOptions, 'logCall' | 'codeWatch' | 'savedStart'>;

interface Prepared {
  readonly container: SystemContainer;
  readonly root: Root;
  readonly options: LinuxOptions;
}

/** @throws HarnessError if this machine cannot run them, or an image or a mount is missing */
export async function prepareLinux(
  system: System | undefined,
  plans: ReadonlyMap<NodeId, LinuxPlan>,
  request: ImageRequest,
  nodes: readonly NodeId[] = [],
): Promise<LinuxPrograms> {
  const { cpuFeatures, masksCpu } = await openHost();
  const roots = new Map<string, Root>();
  const sources = new Map<string, HostLayer>();
  const prepared = new Map<NodeId, Prepared>();
  for (const [id, plan] of [...plans, ...laterPlans(system, plans, nodes)]) {
    const root = roots.get(plan.container.image) ?? (await rootOf(system, plan.container, request));
    roots.set(plan.container.image, root);
    const container = completeMounts(id, plan.container, Object.keys(root.config.Volumes ?? {}));
    const mounts: LayerMount[] = [{ at: '/', layer: root.layer, isReadOnly: false }];
    for (const mount of container.mounts ?? []) mounts.push(await layerMountOf(mount, mounts, sources));
    const dependent = root.whyEmpty && whatNeedsImage(container, mounts);
    if (root.whyEmpty !== undefined && dependent !== undefined) {
      const { code, message, hint } = root.whyEmpty;
      throw new HarnessError({
        code,
        hint,
        message: `${id} needs its image in the simulator too, because its ${dependent} is no mounted static program. ${message}`,
      });
    }
    prepared.set(id, {
      container,
      root,
      options: { ...linuxOptionsOf(container, root.config, mounts), ignoredGaps: plan.ignoredGaps },
    });
  }

  const images = grouped(prepared, ({ container, root }) => [[container.image, root.id]]);
  const mounts = grouped(prepared, ({ options }) =>
    options.mounts.flatMap(({ at, layer }) => ('digest' in layer ? [[at, `${layer.digest}`] as const] : [])),
  );
  const written = [...plans.values()].flatMap(({ container }) =>
    (container.mounts ?? []).flatMap((mount) => ('content' in mount ? layerOf({ '/': textEntry(mount.content) }) : [])),
  );
  const absent = images.filter(({ id }) => id === emptyRootId);
  const notices = absent.map(
    ({ name, containers }) =>
      `${containers.join(', ')}: An empty root takes the place of the image, whose files, variables and entry point do not apply. ${roots.get(name)?.whyEmpty?.message}`,
  );
  if (!masksCpu)
    notices.push(
      'all servers: This processor cannot hide its features, so a run may replay exactly only on the same model.',
    );
  const epochMs = startDateFor([...sources.values(), ...written]);
  // A client program waits for its input.
  const toRehearse = (id: NodeId): LinuxOptions | undefined =>
    id === clientProgramId ? undefined : prepared.get(id)?.options;
  return {
    provenance: { images, linux: { mounts, cpuFeatures, ...defined({ epochMs }) } },
    savedStarts: once((ids: readonly NodeId[]) => rehearse(new Map(ids.map((id) => [id, toRehearse(id)])), epochMs)),
    notices,
    deploy: (id, ofRun) => deploy(id, prepared, ofRun),
  };
}

/** Undefined if the simulator can run the container from its image. @throws HarnessError if this machine runs no Linux programs */
export async function whyNoImage(
  system: System | undefined,
  { container }: LinuxPlan,
  request: ImageRequest,
): Promise<HarnessError | undefined> {
  await openHost();
  return (await rootOf(system, container, request)).whyEmpty;
}

/** `n1`, or `n1 after upgrade` */
function nameOf(id: NodeId, changes: readonly ContainerChangeName[]): string {
  const names = containerChangeNames.filter((name) => changes.includes(name));
  return names.length === 0 ? id : `${id} after ${names.join(' and ')}`;
}

/** The containers that a search may give the nodes. They are prepared at once, so that a mistake in one stops the run before it starts. */
function laterPlans(
  system: System | undefined,
  plans: ReadonlyMap<NodeId, LinuxPlan>,
  nodes: readonly NodeId[],
): [string, LinuxPlan][] {
  const changes = system?.changes;
  if (changes === undefined) return [];
  return [...plans]
    .filter(([id]) => nodes.includes(id))
    .flatMap(([id, plan]) =>
      combinationsOf(changes).map((applied): [string, LinuxPlan] => [
        nameOf(id, applied),
        { ...plan, container: changedContainer(plan.container, changes, applied, [id, nodes]) },
      ]),
    );
}

async function deploy(id: NodeId, all: ReadonlyMap<string, Prepared>, ofRun: RunOptions): Promise<DeployedProgram> {
  const { container, root, options } = all.get(id) as Prepared;
  const later = [...all].filter(([name]) => name.startsWith(`${id} after `)).map(([, one]) => one);
  const program = await linuxProgram({ ...options, ...ofRun });
  const { environment, command, healthCheck } = options;
  return {
    program,
    settings: {
      ...container,
      environment,
      command,
      ...defined({ stopSignal: container.stopSignal ?? root.config.StopSignal }),
    },
    ...(healthCheck !== undefined && { isHealthy: program.isHealthy }),
    takeConsole: program.takeConsole,
    redeploy: (changes) => program.redeploy({ ...(all.get(nameOf(id, changes)) as Prepared).options, ...ofRun }),
    ignoresChanges: program.ignoresChanges,
    laterSettings: later.map((one) => ({ ...one.container, environment: one.options.environment })),
  };
}

async function layerMountOf(
  mount: Mount,
  [root]: readonly LayerMount[],
  sources: Map<string, HostLayer>,
): Promise<LayerMount> {
  const at = normalFolder(mount.to);
  const isReadOnly = !(mount.writable ?? !('from' in mount));
  if ('content' in mount) {
    const entry = { ...textEntry(mount.content, mount.mode ?? 0o444), ...defined({ uid: mount.uid, gid: mount.gid }) };
    return { at, isReadOnly, layer: layerOf({ '/': entry }) };
  }
  // A new volume starts with the image's files.
  if ('volume' in mount && mount.noCopy !== true && root !== undefined) {
    const inImage = (path: string): string => normalFolder(`${at}${path}`);
    return {
      at,
      isReadOnly,
      layer: { find: (path) => root.layer.find(inImage(path)), list: (path) => root.layer.list(inImage(path)) },
    };
  }
  const source = mountSource(mount);
  if (source === undefined || !existsSync(source)) return { at, isReadOnly, layer: layerOf({}) };
  const layer =
    sources.get(source) ??
    (await hostLayer(source).catch((error: unknown) => {
      if (error instanceof HarnessError) throw error;
      throw refusal(
        `The mount at ${at} cannot be read: ${errorMessage(error)}.`,
        'Make its files readable, or mount less.',
      );
    }));
  sources.set(source, layer);
  return { at, isReadOnly, layer };
}

/** Lists each pair of a name and a digest once, with the containers that have it. */
function grouped(
  prepared: ReadonlyMap<NodeId, Prepared>,
  pairsOf: (one: Prepared) => readonly (readonly [string, string])[],
): UsedImage[] {
  const all = new Map<string, UsedImage>();
  for (const [container, one] of prepared) {
    for (const [name, id] of pairsOf(one)) {
      const key = `${name} ${id}`;
      all.set(key, { name, id, containers: [...(all.get(key)?.containers ?? []), container].sort() });
    }
  }
  return [...all.values()];
}
