/** Measurements that reduce a history to one number, or to NaN if the history does not contain it. */

import { sumBy } from 'es-toolkit';
import { percentile } from '../../harness/core/measure/latency.ts';
import { increasesOf } from '../../harness/core/measure/series.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { callsBetween, isOk, shareOf, tookMs } from '../compositions/checkers/figures.ts';
import { notesOf } from '../mechanisms/parts/notes.ts';

export interface Gauge {
  /** The quantity and its unit: `successful calls per second`. */
  readonly what: string;
  of(history: History): number;
}

/** Excluded from measurements, because of initial elections and cold caches. */
const warmUp = seconds(1);
export const endOf = ({ header, endedAt }: History): Nanos => header.load?.duration ?? endedAt;
export const maxOf = (values: readonly number[]): number => values.reduce((max, value) => Math.max(max, value), 0);

export const throughput: Gauge = {
  what: 'successful calls per second',
  of(history) {
    const done = history.operations
      .filter(isOk)
      .filter(({ returnedAt = 0 }) => returnedAt > warmUp && returnedAt <= endOf(history));
    return done.length / ((endOf(history) - warmUp) / 1e9);
  },
};

/** Covers all calls that returned, including failed ones. */
export const latency = (rank: number, action?: string): Gauge => ({
  what: `p${rank}${action === undefined ? '' : ` ${action}`} latency in simulated ms`,
  of(history) {
    const calls = callsBetween(history, warmUp).filter(
      (call) => call.returnedAt !== undefined && call.action === (action ?? call.action),
    );
    return percentile(calls.map(tookMs), rank / 100) ?? Number.NaN;
  },
});

const isFailure = ({ completion }: Operation): boolean =>
  completion.type !== 'ok' && completion.error !== 'precondition';

export const failures = (from = 1): Gauge => ({
  what: `percentage of failed calls after ${from} s`,
  of: (history) => 100 * shareOf(callsBetween(history, seconds(from), endOf(history) - seconds(0.5)), isFailure),
});

/** Skips the first second of the fault, and calls that only returned after it was healed. */
export const successesDuringFault: Gauge = {
  what: 'successful calls during the fault',
  of(history) {
    const last = history.faults.at(-1);
    if (last === undefined || history.faults.some(({ skipped }) => skipped !== undefined)) return Number.NaN;
    return callsBetween(history, last.from + warmUp).filter(
      (call) => isOk(call) && Number(call.returnedAt) < Number(last.until),
    ).length;
  },
};

export const peak = (metric: string): Gauge => ({
  what: `peak ${metric}`,
  of: (history) =>
    maxOf(
      history.observations.map(({ at, metrics }) =>
        at >= warmUp && at <= endOf(history) ? (metrics[metric] ?? 0) : 0,
      ),
    ),
});

export const total = (metric: string): Gauge => ({
  what: metric,
  of: (history) => sumBy(increasesOf(history, metric), ({ by }) => by),
});

export const noteCount = (name: string, what: string): Gauge => ({
  what,
  of: (history) => notesOf(history, name).length,
});

export const messagesPerCall: Gauge = {
  what: 'internal messages per call',
  of: ({ messages, operations }) => messages.length / operations.length,
};
