/** The parts from which the changing files of `/proc` are built. A folder makes a child only when it is asked for. */
import { FileType } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { type Entry, generatedEntry } from '../image/layer.ts';

export interface ProcNode extends Entry {
  readonly children?: () => Children;
  /** See `Inode.referent`. */
  readonly referent?: Inode;
}

export type Children = Readonly<Record<string, () => ProcNode>>;

export const folder = (children: () => Children): ProcNode => ({ mode: FileType.folder | 0o555, children });

export const joinLines = (lines: readonly (string | number)[]): string => lines.map((line) => `${line}\n`).join('');

/** A file with these lines. */
export const lines = (generate: () => readonly (string | number)[]) => (): ProcNode =>
  generatedEntry(() => joinLines(generate()));

/** Lines such as `Name:\tvalue`. */
export const fields = (values: Readonly<Record<string, string | number>>, separator = ':\t'): string[] =>
  Object.entries(values).map(([name, value]) => `${name}${separator}${value}`);

export const zeros = (count: number): string => Array(count).fill(0).join(' ');
