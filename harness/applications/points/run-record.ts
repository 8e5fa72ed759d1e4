/** What has happened in one run of a test of points, and how to repeat it. */

import type { PointInfo } from '../../core/test/points.ts';
import type { Planned, Supervisor } from './run.ts';

export interface RunRecord {
  /** The points that turned out to be needed in earlier runs, which this one would not come across again. */
  readonly carried: ReadonlySet<string>;
  readonly points: string[];
  readonly passed: string[];
  rounds: number;
  /** The number of sleeps that ended within the budget. */
  sleeps: number;
  operations: number;
  doubts: readonly string[];
  current?: PointInfo | undefined;
  /** What the current point is doing, such as "confirming a difference". */
  activity?: string;
  stoppedAt?: string | undefined;
  isViolated?: boolean;
  isInterrupted?: boolean;
  /** The test goes on with a stack of its own. */
  isDisplaced?: boolean;
}

export const newRun = (carried: Iterable<string> = []): RunRecord => ({
  carried: new Set(carried),
  points: [],
  passed: [],
  rounds: 0,
  sleeps: 0,
  operations: 0,
  doubts: [],
});

export const wantedIn = ({ carried }: RunRecord, { all, ordered }: Planned<PointInfo>): readonly PointInfo[] => [
  ...ordered,
  ...all.filter((point) => carried.has(point.id) && !ordered.includes(point)),
];

/** Makes the decisions of a run again, and notes nothing. */
export function repeaterOf(run: RunRecord, isShortened: () => boolean): Supervisor {
  let [rounds, sleeps] = [0, 0];
  return {
    choose: (planned) => wantedIn(run, planned).filter(({ id }) => run.points.includes(id)),
    admit: ({ id }) => run.points.includes(id),
    admitRound: () => rounds++ < run.rounds,
    interrupts: () => run.isInterrupted === true && sleeps++ >= run.sleeps,
    extend: ({ id }) => run.points.includes(id),
    emit() {},
    isShortened,
  };
}
