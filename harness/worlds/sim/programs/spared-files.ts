/**
 * Finds out whether a program relies on files that a fault of its disk has spared, because they are outside its data folder.
 * It does so if it reads what it had stored there before the fault, and has not written again since.
 */
import type { FileContent } from '../disk/file-content.ts';

type Range = readonly [start: number, end: number];

interface Spared {
  readonly path: string;
  /** The bytes that have not been written again, in order. */
  readonly ranges: Range[];
  isNameData: boolean;
}

/** The methods take undefined for a file that the program has never changed. */
export class SparedFiles {
  private readonly files = new WeakMap<FileContent, Spared>();
  private readonly onRead: (path: string) => void;

  constructor(onRead: (path: string) => void) {
    this.onRead = onRead;
  }

  /** @param isNameData whether the program may learn something from the mere fact that it exists */
  spare(content: FileContent, path: string, isNameData: boolean): void {
    this.files.set(content, { path, isNameData, ranges: content.length() === 0 ? [] : [[0, content.length()]] });
  }

  read(content: FileContent | undefined, offset: number, size: number): void {
    const file = content && this.files.get(content);
    if (size > 0 && file?.ranges.some(([start, end]) => start < offset + size && offset < end)) this.report(content);
  }

  /** A truncation writes everything from the new size on. */
  wrote(content: FileContent | undefined, offset: number, size = Number.POSITIVE_INFINITY): void {
    const ranges = content && this.files.get(content)?.ranges;
    if (ranges === undefined || size === 0) return;
    const first = ranges.findIndex(([, end]) => end > offset);
    const last = ranges.findLastIndex(([start]) => start < offset + size);
    const [head, tail] = [ranges[first], ranges[last]];
    if (head === undefined || tail === undefined || last < first) return;
    const rests: Range[] = [
      [head[0], offset],
      [offset + size, tail[1]],
    ];
    ranges.splice(first, last - first + 1, ...rests.filter(([start, end]) => start < end));
  }

  sawName(content: FileContent | undefined): void {
    if (content && this.files.get(content)?.isNameData) this.report(content);
  }

  /** The program has opened the file in a way that would have created it. */
  renewedName(content: FileContent | undefined): void {
    const file = content && this.files.get(content);
    if (file !== undefined) file.isNameData = false;
  }

  private report(content: FileContent | undefined): void {
    const file = content && this.files.get(content);
    if (content === undefined || file === undefined) return;
    this.files.delete(content);
    this.onRead(file.path);
  }
}
