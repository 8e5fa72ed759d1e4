/** The data about past and current runs that the run list polls. */

import type { WorldKind } from '../../harness/core/model/types.ts';
import type { WorstValue } from '../../harness/core/nights/model.ts';
import type { SuiteProgress } from '../reporter.ts';
import type { DisplayStatus } from '../status.ts';

/** A run in progress. */
export interface LiveRun {
  readonly process: number;
  readonly world: WorldKind;
  readonly patterns: readonly string[];
  readonly done: readonly { readonly pattern: string; readonly status: DisplayStatus; readonly sentence: string }[];
  readonly running: readonly SuiteProgress[];
}

export interface PatternResult {
  /** The pattern's id, plus the world unless it is the simulator. */
  readonly pattern: string;
  readonly title: string;
  readonly status: DisplayStatus;
  readonly sentence: string;
  /** The file name of its HTML report. */
  readonly page: string;
  readonly measurements: readonly WorstValue[];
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
  /** True if the HTML report was written. */
  readonly hasPage: boolean;
  readonly results: readonly PatternResult[];
}

export interface StoredRun<Summary = RunSummary> {
  readonly id: string;
  /** Set if the run is outside the runs folder. */
  readonly folder?: string;
  readonly summary?: Summary;
  /** Why the result could not be read. */
  readonly unreadable?: string;
}

export interface TrendPoint {
  readonly run: string;
  readonly status: DisplayStatus;
  readonly hasPage: boolean;
}

/** A pattern's results over time. */
export interface Trend {
  readonly pattern: string;
  readonly page: string;
  /** Oldest first. Never empty. */
  readonly points: readonly TrendPoint[];
  /** A line for each measurement, with its latest worst value and a plot of the earlier ones. */
  readonly measurements: readonly string[];
}

export interface Overview {
  readonly root: string;
  readonly live: readonly (LiveRun & { readonly id: string })[];
  /** Newest first, without the results of each pattern. */
  readonly runs: readonly StoredRun<Omit<RunSummary, 'results'>>[];
  /** The number of older runs that are not listed. */
  readonly older: number;
  readonly trends: readonly Trend[];
}

export interface Change {
  readonly pattern: string;
  readonly before?: PatternResult;
  readonly after?: PatternResult;
}

/** Pairs the results of two runs by pattern. */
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

/** The time in a run id, in UTC: `2026-12-21 08:58:07`. Other ids are returned unchanged. */
export const dateOf = (id: string): string => id.replace(/^(\d{4}-\d\d-\d\d)-(\d\d)(\d\d)(\d\d)-.*$/, '$1 $2:$3:$4');
