/** Completes and validates the mounts of a container before anything is created. */
import { accessSync, constants, readdirSync, type Stats, statSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Mount, SystemContainer } from '#harness/core/model/stack/container';
import type { NodeId } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import { dataCandidates } from './data-folder.ts';

export const defaultDataFolder = '/data';

export const hostPath = (path: string | URL): string =>
  typeof path === 'string' ? resolve(path) : fileURLToPath(path);

/**
 * Decides the data folder, and replaces each writable mount of the host with a copy.
 *
 * @param imageVolumes the folders that the image declares with `VOLUME`
 * @throws HarnessError if a host path is missing, holds a socket, or is neither a file nor a folder
 */
export function completeMounts(id: NodeId, setting: SystemContainer, imageVolumes: readonly string[]): SystemContainer {
  const mounts = (setting.mounts ?? []).map(checked);
  const taken = [...mounts.map(({ to }) => to), ...Object.keys(setting.runtimeOptions?.tmpfs ?? {})];
  const isFree = (folder: string): boolean => !taken.includes(folder);
  if (setting.dockerDefaults !== true) {
    const dataFolder = setting.dataFolder ?? (isFree(defaultDataFolder) ? defaultDataFolder : undefined);
    return { ...setting, mounts, ...defined({ dataFolder }) };
  }
  const { dataFolder: given, ...rest } = setting;
  const unmounted = imageVolumes.map(normalFolder).filter((folder) => folder !== given && isFree(folder));
  const candidates = setting.dataFolderCandidates ?? dataCandidates(given, unmounted);
  const dataFolder = candidates.length === 1 ? candidates[0] : undefined;
  // Named, so that they keep their content when an upgrade replaces the container.
  const kept = setting.isRecreatedByCompose === true ? [] : unmounted;
  const others = [...kept, ...(given !== undefined && isFree(given) ? [given] : [])]
    .filter((folder) => folder !== dataFolder)
    .map((to, index) => ({ volume: `${id}.image-${index}`, to }));
  const dataFolderCandidates = candidates.length > 1 ? candidates : undefined;
  return { ...rest, mounts: [...mounts, ...others], ...defined({ dataFolder, dataFolderCandidates }) };
}

/** Without `..` and a trailing slash, so that two spellings of one path in a container are equal. */
export const normalFolder = (path: string): string => posix.resolve('/', path);

function checked(mount: Mount): Mount {
  const to = normalFolder(mount.to);
  if (!('from' in mount || 'copy' in mount)) return { ...mount, to };
  const path = hostPath('from' in mount ? mount.from : mount.copy);
  if (`${path}${to}`.includes(':')) {
    const message = `\`${path}\` cannot be mounted at \`${to}\`: Docker uses a colon to separate the two paths.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Use paths without a colon.' });
  }
  const kind = kindOf(path);
  if (kind === 'special') {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`${path}\` cannot be mounted at \`${to}\`: it is a socket or a device, and the container could change the host through it.`,
      hint: 'Remove the mount for the test, or leave out the service that needs it.',
    });
  }
  if ('copy' in mount) return { ...mount, to };
  // The engine would create an empty folder on the host.
  if (kind === 'missing') {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`${path}\` does not exist, so it cannot be mounted at \`${to}\`.`,
      hint: 'Create it. A relative path starts in the working directory; `new URL("./file", import.meta.url)` starts beside the config file.',
    });
  }
  const secrecy = mount.secret === true && { secret: true };
  if (mount.writable === true) return { copy: path, to, ...secrecy };
  const socket = kind === 'folder' ? socketIn(path) : undefined;
  if (socket === undefined) return { from: path, to, ...secrecy };
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${path}\` cannot be mounted at \`${to}\`: it holds the socket \`${socket}\`, through which the container could change the host.`,
    hint: 'Mount only the files that the service needs, or leave the service out.',
  });
}

const maxSearchedFolders = 1000;

/** Searches the nearest folders first. It skips links, which cannot lead out of a mount. */
function socketIn(root: string): string | undefined {
  const folders = [root];
  for (const folder of folders) {
    try {
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        const path = join(folder, entry.name);
        // A socket that is itself mounted, as in a CI container, is listed as a file.
        if ((entry.isFile() && path.endsWith('.sock') ? statSync(path) : entry).isSocket()) return path;
        if (entry.isDirectory() && folders.length < maxSearchedFolders) folders.push(path);
      }
    } catch {
      // A folder that only the container may read.
    }
  }
  return undefined;
}

export function kindOf(path: string): 'file' | 'folder' | 'special' | 'missing' {
  let stats: Stats | undefined;
  try {
    stats = statSync(path, { throwIfNoEntry: false });
  } catch (cause) {
    const message = `\`${path}\` cannot be mounted (${errorMessage(cause)}).`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Check the path and its parent folders.', cause });
  }
  if (stats === undefined) return 'missing';
  if (stats.isDirectory()) return 'folder';
  return stats.isFile() || path === '/dev/null' ? 'file' : 'special';
}

const maxFilesPerFolder = 20;
const maxFileBytes = 256 * 1024;

/** The files at a mounted path that may hold settings, and that this user may read. */
export function smallFilesAt(path: string): string[] {
  try {
    const paths = kindOf(path) === 'folder' ? readdirSync(path).map((name) => join(path, name)) : [path];
    const small = paths.filter((one) => kindOf(one) === 'file' && statSync(one).size <= maxFileBytes);
    for (const file of small) accessSync(file, constants.R_OK);
    return small.slice(0, maxFilesPerFolder);
  } catch {
    // Only the container may read them.
    return [];
  }
}
