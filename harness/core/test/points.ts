/**
 * Tests that try points one at a time, such as a fault at each call of an action. A point has the same ID in every run of the same
 * application, so the suite can name it in a replay command and give it to one shard.
 */
import { sumBy } from 'es-toolkit';
import { counted, formatCount } from '../measure/format.ts';
import type { Driver } from '../model/driver.ts';
import type { KnownViolation } from '../model/finding.ts';
import type { History, JsonObject, Nanos, NodeEvent } from '../model/types.ts';
import type { Anomaly, Verdict } from '../model/verdict.ts';
import type { Outcome } from './outcome.ts';

/** The user's choice of points. */
export interface PointSelection {
  /** Only the points with these IDs. */
  readonly named?: readonly string[];
  /** Only the points of these actions. The name of a flow stands for all of its steps. */
  readonly actions?: readonly string[];
  /** At most this many, the likeliest first. */
  readonly most?: number;
  /** The test ends once it has taken this much real time, with its start-up and discovery. */
  readonly budget?: Nanos;
  /** Finds the points, and tries none. */
  readonly list?: boolean;
  /** Starts the service again after a failure, and tries the remaining points. */
  readonly keepGoing?: boolean;
  /** A test without a finding passes as partial if its suite failed. Otherwise it is inconclusive. */
  readonly allowSuiteFailure?: boolean;
  /** What the user has named on the command line. */
  readonly filters?: readonly string[];
  readonly replayed?: Replayed;
}

/** The stored run that `pitchpole replay` was given, and the folder of its files. */
export interface Replayed {
  readonly history: History;
  readonly folder: string;
}

export interface ExploreOptions extends PointSelection {
  /** The user has asked for this very test, so it is refused if it would be skipped. */
  readonly isNamed?: boolean;
  /** What `knownFailures` accepts of this test. */
  readonly known?: readonly KnownViolation[] | undefined;
  /** Whether this shard tries the point. */
  isOwn(id: string): boolean;
  /** @param isStep a new step has begun, which is worth a line in a log */
  status(text: string, isStep: boolean): void;
  /** Called as soon as a finding is confirmed, if the test goes on after it. */
  found?(anomaly: Anomaly): void;
  /** Called as soon as a difference has recurred. Its confirmation may take long, or never end. */
  recurred?(difference: Unconfirmed): void;
}

/** A difference that a client can see, and that two tries have shown. */
export interface Unconfirmed {
  readonly point: string;
  /** The ID that its finding would have. */
  readonly id: string;
  readonly because: string;
}

/** @throws HarnessError if the selection cannot apply. No container has started by then. */
export interface Explore {
  (options: ExploreOptions): Explorer;
  /** On containers, the tests of a service that have this make their first run together. */
  readonly sharesStack?: boolean;
  /** Its runs start the user's suite, which prints to stderr. */
  readonly runsCommand?: boolean;
  /** Its driver needs `Controls.tracedStore`. */
  readonly tracesStore?: boolean;
}

/** Keeps track of the points over all runs of a test. */
export interface Explorer {
  /** Takes what the next run needs on this machine, before its containers start. Resolves to the function that frees it. */
  readonly reserve?: (() => Promise<() => void>) | undefined;
  /** The driver of the next run, which skips the points that have been tried. With `others`, it runs their tests too. */
  begin(others?: readonly Explorer[]): Driver;
  /** After a shared run: why it is inconclusive for this test, and how many operations were sent in this test's turns. */
  share(): { readonly doubts: readonly string[]; readonly operations: number };
  /** A driver that tries the points of the last run again and notes nothing, to check determinism. */
  repeat(): Driver;
  /** Takes what the checkers found in that run. Returns the verdicts, with the point of each anomaly. */
  end(run: { readonly verdicts: readonly Verdict[]; readonly history: History }): readonly Verdict[];
  /** Whether another run is wanted. */
  hasNext(): boolean;
  sweep(): Sweep;
}

/** A point as results show it. */
export interface PointInfo {
  readonly id: string;
  readonly action: string;
  /** Its row in the action's table, such as `api → redis: LPUSH`. */
  readonly call: string;
  /** Its column, such as `kill-before`. */
  readonly fault: string;
  /** What happens, in a sentence. */
  readonly window: string;
}

export interface PointResult extends PointInfo {
  readonly outcome: Exclude<Outcome, 'ERROR'>;
  readonly because?: string;
  /** What each injection was seen to hit. */
  readonly evidence?: readonly string[];
  readonly milliseconds?: number;
  /** In `crash-states`, a point stands for several similar states of the disk. */
  readonly states?: { readonly tried: number; readonly all: number };
}

/** What a test tried, and what it left out. */
export interface Sweep {
  /** Some points were not tried, or something that may matter has none. */
  readonly partial: boolean;
  /** Why the test is inconclusive even if all its findings are known failures. */
  readonly doubts?: readonly string[];
  readonly points: readonly PointResult[];
  /** The test ended before it had planned all of its points. */
  readonly hasUnplanned?: boolean;
  /** The time budget ran out. */
  readonly isOutOfTime?: boolean;
  /** The points were only to be listed. */
  readonly isListing?: boolean;
  /** Why the test turned out not to apply. */
  readonly skipped?: string;
  /** Sentences that count what was observed. */
  readonly account: readonly string[];
  /** What was seen but has no points. */
  readonly notes: readonly string[];
  /** The figures of the account, in a form that the kind of test defines. */
  readonly details: JsonObject;
}

/** A difference that is no finding. */
export type Suspicion = { readonly point: string; readonly because: string };

export const suspicionsOf = ({ details }: Pick<Sweep, 'details'>): readonly Suspicion[] =>
  Array.isArray(details.suspicions) ? details.suspicions : [];

export const suspicionNote = ({ point, because }: Suspicion): string => `Suspicion: ${because} Point ${point}`;

/** The note of a run that ended in the middle of something. Its data is a `Cutoff`. */
export const cutoffNote = 'cutoff';

/** The last moment at which the system was healed and at rest. */
export interface Cutoff {
  readonly at: Nanos;
  readonly operations: number;
}

/** What may decide a verdict: nothing after a cutoff, and no note whose data names another `test`. */
export function checkedPart(history: History, test?: string): History {
  const events =
    test === undefined ? [...history.events] : history.events.flatMap((event) => seenBy(test, event) ?? []);
  const note = events.find(isOwnCutoff);
  if (note === undefined) return { ...history, events };
  const { at, operations }: Cutoff = Object(note.data);
  return {
    ...history,
    operations: history.operations.slice(0, operations),
    faults: history.faults.filter(({ from }) => from <= at),
    // A finding that was confirmed in the last turn stands.
    events: events.filter((event) => event.at <= at || event.kind === 'note'),
    endedAt: at,
  };
}

/** Hides a note of another test, and removes the name from a note of this one. */
function seenBy(test: string, event: NodeEvent): NodeEvent | undefined {
  if (event.kind !== 'note') return event;
  const { test: owner, ...data } = Object(event.data);
  if (owner === undefined) return event;
  return owner === test ? { ...event, data } : undefined;
}

/** A cutoff that still names a test ends only that test's part. */
const isOwnCutoff = ({ kind, name, data }: NodeEvent): boolean =>
  kind === 'note' && name === cutoffNote && !('test' in Object(data));

/** Leaves out the crashes that follow the fault of any other point. */
export function withCrashesAfter(points: readonly PointInfo[], history: History): History {
  const isOwn = (at: Nanos): boolean => {
    const point = history.faults.findLast(({ from }) => from <= at)?.options.point;
    return point === undefined || points.some(({ id }) => id === point);
  };
  return { ...history, events: history.events.filter(({ kind, at }) => kind !== 'crashed' || isOwn(at)) };
}

/** The point that each anomaly is blamed on, if there is one. */
export const withPoints = (verdicts: readonly Verdict[], { faults }: History): readonly Verdict[] =>
  verdicts.map((verdict) => ({
    ...verdict,
    anomalies: verdict.anomalies.map((anomaly) => {
      const point = faults.find(({ id }) => id === anomaly.fault)?.options.point;
      return typeof point === 'string' ? { ...anomaly, point } : anomaly;
    }),
  }));

/** `23 points: 1 failed, 8 passed, 14 not tried`. */
export function pointTotals({ points, isListing }: Sweep): string {
  const words = { FAIL: 'failed', INCONCLUSIVE: 'inconclusive', PASS: 'passed', SKIPPED: 'not tried' };
  const counts = Object.entries(words).flatMap(([kind, text]) => {
    const found = points.filter(({ outcome }) => outcome === kind).length;
    return found === 0 ? [] : [`${found} ${text}`];
  });
  const { length } = points;
  const total = `${length} ${length === 1 ? 'point' : 'points'}`;
  if (isListing) return `${total} listed`;
  return length === 0 ? 'no point was tried' : [`${total}: ${counts.join(', ')}`, ...stateTotals(points)].join('; ');
}

/** `310 of 844 states tried`, or nothing if the points have no states. */
export function stateTotals(points: readonly PointResult[]): string[] {
  const counts = points.flatMap(({ states }) => states ?? []);
  const sumOf = (field: 'tried' | 'all'): number => sumBy(counts, (count) => count[field]);
  return counts.length === 0 ? [] : [`${formatCount(sumOf('tried'))} of ${counted(sumOf('all'), 'state')} tried`];
}
