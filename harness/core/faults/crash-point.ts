/** What a crash point means for an unmodified program, on containers and in the simulator alike. */
import { pageSize } from '../disks/disk.ts';
import type { CrashPoint, DiskOperation } from './cluster.ts';
import type { CrashSite } from './crash-sites.ts';

/** A call in the data folder. */
export interface DataCall {
  readonly operation: DiskOperation | undefined;
  readonly site: CrashSite | undefined;
  /** The names by which `CrashPoint.file` can select its file. */
  readonly names: readonly string[];
}

type Filter = Pick<CrashPoint, 'kinds' | 'sites'> & { readonly file?: Pick<RegExp, 'source' | 'flags'> };

export function countsFor({ kinds, file, sites }: Filter, { operation, site, names }: DataCall): boolean {
  const isCandidate = sites === undefined ? operation !== undefined : sites.some((name) => name === site?.name);
  if (!isCandidate) return false;
  if (kinds !== undefined && !kinds.some((kind) => kind === operation)) return false;
  if (file === undefined) return true;
  const pattern = new RegExp(file.source, file.flags);
  return operation === 'sync-directory' ? pattern.test('') : names.some((name) => pattern.test(name));
}

/** How much of a write is done `midway`. Linux interrupts it only between two pages, so this may be 0. */
export function bytesUntilMidway(offset: number, length: number): number {
  const restOfPage = pageSize - (offset % pageSize);
  return restOfPage < length ? restOfPage : 0;
}
