/** What is known of the runs below a folder: plain data, which the page in the browser asks for again and again. */
import type { WorldKind } from '../../harness/core/model/types.ts';
import type { SuiteProgress } from '../reporter.ts';
import type { DisplayStatus } from '../status.ts';

/** A run that goes on. */
export interface LiveRun {
  readonly process: number;
  readonly world: WorldKind;
  readonly patterns: readonly string[];
  readonly done: readonly { readonly pattern: string; readonly status: DisplayStatus; readonly sentence: string }[];
  readonly running: readonly SuiteProgress[];
}

export interface PatternResult {
  /** Its id, with the world where that is not the simulator. */
  readonly pattern: string;
  readonly title: string;
  readonly status: DisplayStatus;
  readonly sentence: string;
  /** The file of its report. */
  readonly page: string;
}

export interface RunSummary {
  readonly world: WorldKind;
  readonly command: string;
  readonly version: string;
  readonly seeds: number;
  readonly runs: number;
  readonly operations: number;
  readonly faults: number;
  readonly unknowns: number;
  readonly milliseconds: number;
  readonly interrupted: boolean;
  readonly statuses: readonly (readonly [status: DisplayStatus, count: number])[];
  /** Its reports were written. */
  readonly hasPage: boolean;
  readonly results: readonly PatternResult[];
}

export interface StoredRun<Summary = RunSummary> {
  readonly id: string;
  readonly summary?: Summary;
  /** Why there is none. */
  readonly unreadable?: string;
}

export interface TrendPoint {
  readonly run: string;
  readonly status: DisplayStatus;
  readonly hasPage: boolean;
}

/** What a pattern came to in the runs that had it. */
export interface Trend {
  readonly pattern: string;
  readonly page: string;
  /** The oldest first, at least one. */
  readonly points: readonly TrendPoint[];
}

export interface Overview {
  readonly root: string;
  readonly live: readonly (LiveRun & { readonly id: string })[];
  /** The newest first, without the results of their patterns. */
  readonly runs: readonly StoredRun<Omit<RunSummary, 'results'>>[];
  /** How many are left out. */
  readonly older: number;
  readonly trends: readonly Trend[];
}

export interface Change {
  readonly pattern: string;
  readonly before?: PatternResult;
  readonly after?: PatternResult;
}

/** Pattern by pattern, what each of two runs has found. */
export function changesBetween(before: RunSummary, after: RunSummary): Change[] {
  const patterns = new Set([...before.results, ...after.results].map(({ pattern }) => pattern));
  const find = ({ results }: RunSummary, wanted: string): PatternResult | undefined =>
    results.find(({ pattern }) => pattern === wanted);
  return [...patterns].sort().map((pattern) => {
    const [first, second] = [find(before, pattern), find(after, pattern)];
    return {
      pattern,
      ...(first === undefined ? {} : { before: first }),
      ...(second === undefined ? {} : { after: second }),
    };
  });
}

/** `2026-12-21 08:58`, in UTC, where the id tells it. */
export const dateOf = (id: string): string => id.replace(/^(\d{4}-\d\d-\d\d)-(\d\d)(\d\d)\d\d-.*$/, '$1 $2:$3');
