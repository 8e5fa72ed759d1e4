/** Lists what counts towards a node's limit for files, besides its disk. */
import type { FileContent } from '../../disk/file-content.ts';
import type { System } from '../system.ts';

export const otherFilesOf =
  ({ tree, files }: System) =>
  (): FileContent[] => [...tree.otherContents(), ...files.inodes().flatMap(({ content }) => content ?? [])];
