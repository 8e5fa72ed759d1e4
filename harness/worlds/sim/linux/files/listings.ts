/**
 * Programs look for each module or library in a long list of folders: a start of RabbitMQ tries 60,000 paths. So the kernel gets the
 * names in such a folder, and refuses any other by itself. That is only done where names rarely change.
 */
import type { Link } from '../link/link.ts';
import { fileSystems } from './file-systems.ts';
import type { Inode } from './inode.ts';
import type { Tree } from './tree.ts';
import { walk } from './walk.ts';

const missesForListing = 4;
/** These are not looked up in the folder. */
const specialNames = ['', '.', '..'];

export class Listings {
  private readonly link: Link;
  private readonly tree: Tree;
  /** By the folder, as the program writes it. */
  private readonly misses = new Map<string, number>();
  private hasSentAny = false;

  constructor(link: Link, tree: Tree) {
    this.link = link;
    this.tree = tree;
    tree.onOtherNameChange = () => this.takeBack();
  }

  /** The last name of this path does not exist. */
  missed(path: string): void {
    if (!path.startsWith('/') || path.endsWith('/')) return;
    const folder = path.slice(0, path.lastIndexOf('/') + 1);
    const count = (this.misses.get(folder) ?? 0) + 1;
    this.misses.set(folder, count);
    if (count === missesForListing) this.send(folder);
  }

  private send(folder: string): void {
    const { tree } = this;
    let leavesRoot = false;
    const find = (path: string): Inode | undefined => {
      leavesRoot ||= tree.fileSystemOf(path) !== fileSystems.root;
      // Any folder lets the walk come to its end.
      return leavesRoot ? tree.find('/') : tree.find(path);
    };
    const { path } = walk(find, '/', folder, true);
    if (leavesRoot) return;
    const names = [...specialNames, ...tree.possibleNamesIn(path)];
    this.link.add('list', [names.length], Buffer.from([folder, ...names, ''].join('\0')));
    this.hasSentAny = true;
  }

  private takeBack(): void {
    if (this.hasSentAny) this.link.add('unlist');
    this.hasSentAny = false;
    this.misses.clear();
  }
}
