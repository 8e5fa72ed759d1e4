/** Puts the layers of a container together. */
import { isWithin } from '../../node/fs/paths.ts';
import { walk } from '../files/walk.ts';
import type { LayerMount } from '../options.ts';
import { type Entry, folderEntry, type Layer, layerOf } from './layer.ts';

export class Mounted implements Layer {
  /** The innermost first. */
  private readonly mounts: LayerMount[] = [];
  /** The mount points and other folders that exist even if no layer has them. */
  private readonly made: Layer = layerOf({});

  constructor(mounts: readonly LayerMount[], folders: readonly string[] = []) {
    for (const mount of mounts.toSorted((one, other) => one.at.length - other.at.length)) {
      this.mounts.unshift({ ...mount, at: this.realPath(mount.at) });
      this.mounts.sort((one, other) => other.at.length - one.at.length);
    }
    const paths = [...this.mounts.map(({ at }) => at), ...folders.map((folder) => this.realPath(folder))];
    this.made = layerOf(Object.fromEntries(paths.map((path) => [path, folderEntry])));
  }

  find(path: string): Entry | undefined {
    const mount = this.mountOf(path);
    return mount?.layer.find(pathIn(mount, path)) ?? this.made.find(path);
  }

  list(path: string): string[] {
    const mount = this.mountOf(path);
    return [...new Set([...(mount?.layer.list(pathIn(mount, path)) ?? []), ...this.made.list(path)])];
  }

  mountOf(path: string): LayerMount | undefined {
    return this.mounts.find(({ at }) => isWithin(path, at));
  }

  /** Follows the links in a path, which need not exist. */
  realPath(path: string): string {
    const linkOrFolder = (each: string): Entry => {
      const entry = this.find(each);
      return entry?.target === undefined ? folderEntry : entry;
    };
    return walk(linkOrFolder, '/', path, true).path;
  }
}

const pathIn = ({ at }: LayerMount, path: string): string => (at === '/' ? path : path.slice(at.length) || '/');
