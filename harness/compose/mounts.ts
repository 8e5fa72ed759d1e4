/** Turns the volumes, secrets and configs of a Compose service into mounts, and finds the folder that holds its data. */
import { posix } from 'node:path';
import type { Mount, SystemContainer } from '../core/model/container.ts';
import { defined } from '../core/util/defined.ts';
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

/** @param chosen the data folder that the user has named */
export function storageOf(id: string, service: Service, chosen: string | undefined, context: MountContext): Storage {
  const volumes = service.volumes ?? [];
  const usesOf = (use: VolumeUse): VolumeUse[] =>
    [...context.containers.values()]
      .flatMap((other) => other.volumes ?? [])
      .filter((other) => other.type === use.type && sourceOf(other, context) === sourceOf(use, context));
  const isPrivate = (use: VolumeUse): boolean =>
    use.read_only !== true &&
    (use.source === undefined || usesOf(use).length === 1) &&
    (use.type === 'volume' || kindOf(use.source ?? '') !== 'file');
  const candidates = chosen === undefined ? guessData(volumes.filter(isPrivate), service) : [normalFolder(chosen)];
  const dataFolder = candidates.length === 1 ? candidates[0] : undefined;

  const mounts = volumes.flatMap((use, index): Mount[] => {
    const to = normalFolder(use.target);
    const access = use.read_only === true ? { writable: false } : {};
    if (to === dataFolder && !isPrivate(use)) {
      context.refuse(`\`dataFolders\` with \`${to}\`, which is read-only, a file, or shared with another container`);
    }
    if (use.type === 'volume') {
      return to === dataFolder ? [] : [{ volume: sourceOf(use, context) ?? `${id}.anonymous-${index}`, to, ...access }];
    }
    const path = use.source as string;
    // If any container writes to this path, the readers must see its copy too.
    if (usesOf(use).every((other) => other.read_only === true)) return [{ from: path, to, writable: false }];
    return [{ copy: path, to, ...access, ...defined({ maxBytes: context.maxCopyBytes }) }];
  });
  const files = (['secrets', 'configs'] as const).flatMap((kind) =>
    (service[kind] ?? []).map((use) => fileMount(kind, use, context)),
  );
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
  if (file !== undefined) return { from: file, to, writable: false };
  const text = environment === undefined ? (content ?? '') : variables[environment];
  if (text === undefined) refuse(`\`${kind}.${use.source}\`, whose variable ${environment} is not set`);
  return { content: text ?? '', to, ...defined({ mode: use.mode, uid: use.uid, gid: use.gid }) };
}
