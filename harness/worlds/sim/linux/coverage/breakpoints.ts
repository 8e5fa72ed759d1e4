/** Sets breakpoints at the functions that a search has not reached yet, in one start of a container. */
import { sum } from 'es-toolkit';
import type { CodeWatch, ProgramFile } from '#harness/core/model/world';
import type { Inode } from '../files/inode.ts';
import type { Link } from '../link/link.ts';
import { keyOf } from './functions.ts';
import { sitesToWatch, type WatchedSites } from './sites.ts';

interface Watched {
  readonly program: ProgramFile;
  readonly firstFlag: number;
  readonly sites: WatchedSites;
  serves: boolean;
}

export class Breakpoints {
  private readonly link: Link;
  private readonly watch: CodeWatch;
  private readonly programs = new Map<string, Watched>();
  private readonly byProcess = new Map<number, Watched>();
  /** The bytes of code that each process has copied for its breakpoints. A forked one shares them. */
  private readonly copied = new Map<number, number>();
  private flagCount = 0;

  constructor(link: Link, watch: CodeWatch) {
    this.link = link;
    this.watch = watch;
  }

  /** Called when the process has mapped a program at `base`. */
  loaded(process: number, inode: Inode, base: number): void {
    const { data } = inode.original;
    const isOfHost = inode.content === undefined && data !== undefined && 'file' in data;
    const program = { path: inode.lastPath, ...(isOfHost && { range: data }) };
    const earlier = this.programs.get(keyOf(program));
    const watched = earlier ?? this.add(program);
    this.byProcess.set(process, watched);
    this.copied.set(process, watched.sites.bytes);
    if (watched.sites.addresses.length === 0) return;
    // The kernel keeps the list for the program's next process.
    const addresses = earlier === undefined ? watched.sites.addresses : new Uint32Array();
    this.link.perform('breakpoints', [base, watched.firstFlag], new Uint8Array(addresses.buffer));
  }

  forked(parent: number, child: number): void {
    const watched = this.byProcess.get(parent);
    if (watched !== undefined) this.byProcess.set(child, watched);
  }

  exited(process: number): void {
    this.byProcess.delete(process);
    this.copied.delete(process);
  }

  /** The memory that the programs would not need without breakpoints. */
  footprint(): number {
    return sum([...this.copied.values()]);
  }

  /** A program that listens on the network is the server. The others are its scripts and tools. */
  listens(process: number): void {
    const watched = this.byProcess.get(process);
    if (watched !== undefined) watched.serves = true;
  }

  /** Must be called before the kernel is stopped. */
  report(): void {
    const flags = this.link.reachedFlags(this.flagCount);
    for (const { program, firstFlag, sites, serves } of this.programs.values()) {
      this.watch.add({ program, serves, functions: sites.functionsAt(flags.subarray(firstFlag)) });
    }
  }

  private add(program: ProgramFile): Watched {
    const sites = sitesToWatch(program, this.watch.reachedIn(program));
    const watched = { program, firstFlag: this.flagCount, sites, serves: false };
    this.flagCount += sites.addresses.length;
    this.programs.set(keyOf(program), watched);
    return watched;
  }
}
