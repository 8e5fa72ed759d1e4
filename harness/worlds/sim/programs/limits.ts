/**
 * The memory and files of one node. Both take memory of the real machine, so a node that needs too much ends the run. The program
 * gets no error for that, because a container would not have had these limits.
 */
import { formatCount } from '#harness/core/measure/format';
import type { NodeId } from '#harness/core/model/types';
import { SimulationGap } from '#harness/core/util/errors';
import type { FileContent } from '../disk/file-content.ts';
import { chunkSize } from '../disk/sparse-bytes.ts';

/** In bytes. */
export interface LimitSizes {
  readonly files: number;
  readonly memory: number;
  /** Using more makes a pass partial, or inconclusive if the user has set that limit. */
  readonly containerMemory: number;
  readonly isSetByUser?: boolean;
}

const [mebibyte, gibibyte] = [2 ** 20, 2 ** 30];
const none = Number.POSITIVE_INFINITY;

export const noLimits: LimitSizes = { files: none, memory: none, containerMemory: none };

/** @param containerMemory undefined if the container has no limit */
export const limitsFor = (containerMemory: number | undefined): LimitSizes => ({
  files: gibibyte,
  memory: Math.max(2 * gibibyte, containerMemory ?? 0),
  containerMemory: containerMemory ?? none,
});

export const sizeText = (bytes: number): string =>
  bytes % gibibyte === 0 ? `${bytes / gibibyte} GiB` : `${formatCount(Math.round(bytes / mebibyte))} MiB`;

/** The files that are not on the machine's disk, or are still open after their removal. */
type OtherFiles = () => Iterable<FileContent>;

interface Parts {
  readonly id: NodeId;
  readonly sizes: LimitSizes;
  filesOnDisk(): Iterable<FileContent>;
  endRun(error: Error): void;
}

export class Limits {
  readonly sizes: LimitSizes;
  hasOutgrownContainer = false;
  private readonly parts: Parts;
  /** How much the files may grow before they have to be counted again. */
  private credit = 0;
  private gap: SimulationGap | undefined;

  constructor(parts: Parts) {
    this.parts = parts;
    this.sizes = parts.sizes;
  }

  /** Call it before a file is created or gets more bytes. If it returns false, the run ends. */
  hasSpace(bytes: number, others: OtherFiles): boolean {
    if (this.gap !== undefined) return false;
    // A write may be kept twice until it is synced, and may need a whole new chunk.
    this.credit -= 2 * bytes + chunkSize;
    if (this.credit >= 0) return true;
    let used = bytes;
    for (const content of new Set([...this.parts.filesOnDisk(), ...others()])) used += content.footprint();
    // Counting takes time, so a node that stays just below the limit is not counted at every write.
    this.credit = Math.max(this.sizes.files - used, this.sizes.files / 64);
    if (used > this.sizes.files) this.exceedFiles();
    return this.gap === undefined;
  }

  /** @throws SimulationGap unless `hasSpace` */
  requireSpace(bytes: number, others: OtherFiles): void {
    if (!this.hasSpace(bytes, others)) throw this.gap;
  }

  /**
   * @param memory the bytes that a container could not have given back
   * @param mappedFiles the bytes of the real copies of files
   * @throws SimulationGap if either is too much
   */
  measured(memory: number, mappedFiles: number): void {
    const { sizes } = this;
    this.hasOutgrownContainer ||= memory > sizes.containerMemory;
    if (mappedFiles > sizes.files) this.exceedFiles();
    if (memory > sizes.memory) {
      const ofContainer = this.hasOutgrownContainer ? ` Its container has ${sizeText(sizes.containerMemory)}.` : '';
      this.exceed(`used more than ${sizeText(sizes.memory)} of memory`, ofContainer);
    }
    if (this.gap !== undefined) throw this.gap;
  }

  private exceedFiles(): void {
    this.exceed(
      `stored more than ${sizeText(this.sizes.files)} on its disk`,
      ' Overwritten data can count twice or more.',
    );
  }

  private exceed(what: string, remark: string): void {
    this.gap ??= new SimulationGap(`${this.parts.id} ${what}, which is the simulator's limit for one node.${remark}`);
    this.parts.endRun(this.gap);
  }
}
