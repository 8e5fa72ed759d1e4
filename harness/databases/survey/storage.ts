/** Compares the folders in which a server keeps its data with the mounts of its container. */
import { posix } from 'node:path';
import { maxBy } from 'es-toolkit';
import type { Examination } from '../../core/model/stack/examination.ts';
import type { SystemContainer } from '../../core/model/target.ts';
import type { Family, Remedy } from '../family.ts';
import type { Storage } from '../found.ts';

const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);

/** The mounts that the file means for data. */
export const dataVolumesOf = ({ dataFolder, dataFolderCandidates }: SystemContainer): readonly string[] =>
  dataFolder === undefined ? (dataFolderCandidates ?? []) : [dataFolder];

/** @param addedPaths see `Examiner.addedPaths` */
export function storageOf(
  folders: readonly string[],
  container: SystemContainer,
  { mountPoints }: Pick<Examination, 'mountPoints'>,
  addedPaths: readonly string[],
): Storage {
  const declared = [...dataVolumesOf(container), ...(container.mounts ?? []).map(({ to }) => to)];
  const mountOf = (folder: string): string | undefined =>
    maxBy(
      mountPoints.filter((point) => isWithin(folder, point)),
      ({ length }) => length,
    );
  const unkept = folders.filter((folder) => !declared.includes(mountOf(folder) ?? ''));
  const [first] = folders;
  if (first === undefined || first === '/') return { folders, unkept };
  const disk = mountOf(first) ?? folderOfImageFor(first, addedPaths);
  const isInMemory = Object.hasOwn(container.runtimeOptions?.tmpfs ?? {}, disk);
  return { folders, unkept, disk: isInMemory ? undefined : disk };
}

/** A new volume takes its owner and mode from the image's folder. In one that the image lacks, only root could write. */
function folderOfImageFor(folder: string, addedPaths: readonly string[]): string {
  const parent = posix.dirname(folder);
  return addedPaths.includes(folder) && parent !== '/' ? folderOfImageFor(parent, addedPaths) : folder;
}

export function adviceOnVolume({ unkept }: Storage, container: SystemContainer, { dataSetting }: Family): Remedy[] {
  const volumes = dataVolumesOf(container);
  const remedy =
    volumes.length === 0
      ? 'No volume of the file holds that folder. Mount one there.'
      : `That folder is on no volume of the file, which mounts \`${volumes.join('` and `')}\`. Move it into a volume, or mount one there.`;
  return unkept.map((value) => ({ setting: { name: dataSetting, value }, remedy }));
}
