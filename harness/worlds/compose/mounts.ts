/** Turns the volumes, secrets and configs of a Compose service into mounts, and finds the folder that holds its data. */
import { isAbsolute, join, posix } from 'node:path';
import type { Mount, SystemContainer } from '../../core/model/stack/container.ts';
import { defined } from '../../core/util/defined.ts';
import { likelyData, looksLikeData } from '../docker/storage/data-folder.ts';
import { kindOf, normalFolder } from '../docker/storage/mounts.ts';
import type { FileUse, Project, Service } from './schema.ts';

export interface MountContext {
  readonly project: Project;
  /** The service of each container, by node name. */
  readonly containers: ReadonlyMap<string, Service>;
  /** The values of the variables that secrets and configs take their content from. */
  readonly variables: Readonly<Record<string, string>>;
  readonly maxCopyBytes: number | undefined;
  /** Records something that cannot be honoured. */
  refuse(reason: string): void;
}

type VolumeUse = NonNullable<Service['volumes']>[number];
type Storage = Pick<SystemContainer, 'mounts' | 'dataFolder' | 'dataFolderCandidates'>;

/**
 * The project in which each volume that only binds a folder of the host (`o: bind`) is the bind mount that it stands for. Likewise,
 * one in memory is a `tmpfs`, unless containers share it.
 */
export function withPlainMounts(project: Project): Project {
  const uses = Object.values(project.services).flatMap(({ volumes = [] }) => volumes);
  function plain(use: VolumeUse): VolumeUse {
    const { type, o = '', device = '' } = project.volumes?.[use.source ?? '']?.driver_opts ?? {};
    if (type === 'tmpfs' && uses.filter(({ source }) => source === use.source).length === 1)
      return { type: 'tmpfs', target: use.target };
    return /(^|,)r?bind(,|$)/.test(o) && isAbsolute(device)
      ? { ...use, type: 'bind', source: join(device, use.volume?.subpath ?? '') }
      : use;
  }
  const services = Object.entries(project.services).map(([name, service]) => [
    name,
    { ...service, volumes: service.volumes?.map(plain) },
  ]);
  return { ...project, services: Object.fromEntries(services) };
}

/** The mount options of each folder in memory, from both `tmpfs` and `volumes`. */
export function tmpfsOf({ tmpfs = [], volumes = [] }: Service): Record<string, string> {
  const long = volumes
    .filter(({ type }) => type === 'tmpfs')
    .map(({ target, read_only, tmpfs: { size, mode } = {} }) => {
      const options = [read_only && 'ro', size && `size=${size}`, mode && `mode=${mode.toString(8)}`];
      return [target, options.filter(Boolean).join(',')];
    });
  const all = [...tmpfs.map((entry) => entry.split(/:(.*)/)), ...long];
  return Object.fromEntries(all.map(([folder = '', options = '']) => [normalFolder(folder), options]));
}

/** @param chosen the data folder that the user has named */
export function storageOf(id: string, service: Service, chosen: string | undefined, context: MountContext): Storage {
  const volumes = (service.volumes ?? []).filter(({ type }) => type !== 'tmpfs');
  const usesOf = (use: VolumeUse): VolumeUse[] =>
    [...context.containers.values()]
      .flatMap((other) => other.volumes ?? [])
      .filter((other) => other.type === use.type && sourceOf(other, context) === sourceOf(use, context));
  const isPrivate = (use: VolumeUse): boolean =>
    use.read_only !== true &&
    (use.type === 'bind' || use.volume?.subpath === undefined) &&
    (use.source === undefined || usesOf(use).length === 1) &&
    (use.type === 'volume' || kindOf(use.source ?? '') !== 'file');
  const candidates = chosen === undefined ? guessData(volumes.filter(isPrivate), service) : [normalFolder(chosen)];
  const dataFolder = candidates.length === 1 ? candidates[0] : undefined;
  if (dataFolder !== undefined && dataFolder in tmpfsOf(service)) {
    context.refuse(`the data folder \`${dataFolder}\`, which is a \`tmpfs\``);
  }

  const mounts = volumes.flatMap((use, index): Mount[] => {
    const to = normalFolder(use.target);
    const access = use.read_only === true ? { writable: false } : {};
    if (to === dataFolder && !isPrivate(use)) {
      context.refuse(
        `\`dataFolders\` with \`${to}\`, which is read-only, a file, a \`subpath\`, or shared with another container`,
      );
    }
    if (use.type === 'volume') {
      const mount = {
        volume: sourceOf(use, context) ?? `${id}.anonymous-${index}`,
        to,
        ...access,
        ...defined({ subpath: use.volume?.subpath }),
      };
      if (use.volume?.nocopy === true) return [{ ...mount, noCopy: true }];
      return to === dataFolder ? [] : [mount];
    }
    const path = use.source as string;
    // Compose would create the folder on the host. The copy of a missing folder is empty too.
    const isCreated = use.bind !== undefined && use.bind.create_host_path !== false && kindOf(path) === 'missing';
    // If any container writes to this path, the readers must see its copy too.
    const isWritten = usesOf(use).some((other) => other.read_only !== true);
    if (!isWritten && !isCreated) return [{ from: path, to, writable: false }];
    return [{ copy: path, to, ...access, ...defined({ maxBytes: context.maxCopyBytes }) }];
  });
  const files = (['secrets', 'configs'] as const).flatMap((kind) =>
    (service[kind] ?? []).map((use) => fileMount(kind, use, context)),
  );
  // As in Compose: the engine cannot write a file into a read-only container.
  for (const { to } of files.filter((file) => 'content' in file && service.read_only === true)) {
    context.refuse(`\`read_only\` with \`${to}\`, a secret or config that does not come from a \`file\``);
  }
  return {
    mounts: [...mounts, ...files],
    ...defined({
      dataFolder,
      dataFolderCandidates: candidates.length > 1 || chosen !== undefined ? candidates : undefined,
    }),
  };
}

/** Two keys of the `volumes` section are the same volume if they have the same `name`. */
function sourceOf({ type, source }: VolumeUse, { project }: MountContext): string | undefined {
  if (type === 'bind' || source === undefined) return source;
  const volumes = Object.entries(project.volumes ?? {});
  const name = project.volumes?.[source]?.name;
  return name === undefined ? source : volumes.find(([, volume]) => volume?.name === name)?.[0];
}

const programFolder = /\/(app|src|code|project|workspace|www|html|conf|config|conf\.d|certs)$/;

/** A bind mount of source code or settings is not data: after a wipe, no correct service could start again. */
function guessData(uses: readonly VolumeUse[], { build, working_dir }: Service): string[] {
  const holdsProgram = ({ type, source, target }: VolumeUse): boolean =>
    type === 'bind' &&
    (source === build?.context || (!looksLikeData(target) && (target === working_dir || programFolder.test(target))));
  const folders = uses.map((use) => ({ ...use, target: normalFolder(use.target) })).filter((use) => !holdsProgram(use));
  const likely = likelyData(folders.map(({ target }) => target));
  const volumes = likely.filter((path) => folders.some(({ type, target }) => type === 'volume' && target === path));
  return volumes.length > 0 ? volumes : likely;
}

/** As in Compose, `uid`, `gid` and `mode` apply only if the content does not come from a file. */
function fileMount(kind: 'secrets' | 'configs', use: FileUse, { project, variables, refuse }: MountContext): Mount {
  const to = posix.resolve(kind === 'secrets' ? '/run/secrets' : '/', use.target ?? use.source);
  const { file, content, environment } = project[kind]?.[use.source] ?? {};
  const secrecy = kind === 'secrets' && !to.startsWith('/run/secrets/') && { secret: true };
  if (file !== undefined) return { from: file, to, writable: false, ...secrecy };
  const text = environment === undefined ? (content ?? '') : variables[environment];
  if (text === undefined) refuse(`\`${kind}.${use.source}\`, whose variable ${environment} is not set`);
  return { content: text ?? '', to, ...secrecy, ...defined({ mode: use.mode, uid: use.uid, gid: use.gid }) };
}
