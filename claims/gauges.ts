/** What is read off a run, as one number. NaN where the run does not show it. */

import { increasesOf, quantile } from '../harness/core/measure/series.ts';
import { seconds } from '../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../harness/core/model/types.ts';
import { callsBetween, isOk, shareOf, tookMs } from '../targets/compositions/checkers/figures.ts';
import { notesOf } from '../targets/mechanisms/parts/notes.ts';

export interface Gauge {
  /** With its unit: `calls served a second`. */
  readonly what: string;
  of(history: History): number;
}

/** The first second is for elections and cold caches. */
const warm = seconds(1);
const endOf = ({ header, endedAt }: History): Nanos => header.load?.duration ?? endedAt;
export const greatest = (values: readonly number[]): number => values.reduce((most, value) => Math.max(most, value), 0);
export const sumOf = (history: History, metric: string): number =>
  increasesOf(history, metric).reduce((sum, { by }) => sum + by, 0);

export const throughput: Gauge = {
  what: 'calls served a second',
  of(history) {
    const done = history.operations
      .filter(isOk)
      .filter(({ returnedAt = 0 }) => returnedAt > warm && returnedAt <= endOf(history));
    return done.length / ((endOf(history) - warm) / 1e9);
  },
};

/** Of all calls that ended, however they did. */
export const latency = (percentile: number, action?: string): Gauge => ({
  what: `p${percentile} latency${action === undefined ? '' : ` of a ${action}`} in ms`,
  of(history) {
    const calls = callsBetween(history, warm).filter(
      (call) => call.returnedAt !== undefined && call.action === (action ?? call.action),
    );
    return quantile(calls.map(tookMs), percentile / 100) ?? Number.NaN;
  },
});

const isUnserved = ({ completion }: Operation): boolean =>
  completion.type !== 'ok' && completion.error !== 'precondition';

export const failures = (from = 1): Gauge => ({
  what: `percent of the calls from ${from} s on that were not served`,
  of: (history) => 100 * shareOf(callsBetween(history, seconds(from), endOf(history) - seconds(0.5)), isUnserved),
});

/** Calls that wait until a fault is healed succeed too, and say nothing of the time in which it stood. */
export const servedInFault: Gauge = {
  what: 'calls served while the fault stood, after its first second',
  of(history) {
    const last = history.faults.at(-1);
    if (last === undefined || history.faults.some(({ skipped }) => skipped !== undefined)) return Number.NaN;
    return callsBetween(history, last.from + warm).filter(
      (call) => isOk(call) && Number(call.returnedAt) < Number(last.until),
    ).length;
  },
};

export const peak = (metric: string): Gauge => ({
  what: `highest ${metric}`,
  of: (history) =>
    greatest(
      history.observations.map(({ at, metrics }) => (at >= warm && at <= endOf(history) ? (metrics[metric] ?? 0) : 0)),
    ),
});

export const total = (metric: string): Gauge => ({ what: metric, of: (history) => sumOf(history, metric) });

export const noted = (name: string, what: string): Gauge => ({ what, of: (history) => notesOf(history, name).length });

export const messagesPerCall: Gauge = {
  what: 'messages between nodes for each call',
  of: ({ messages, operations }) => messages.length / operations.length,
};

/** @param moments at which it is seen: the first one after the fault's beginning counts */
export const secondsUntil = (what: string, moments: (history: History) => readonly Nanos[]): Gauge => ({
  what: `seconds from the fault until ${what}`,
  of(history) {
    const from = history.faults[0]?.from ?? Number.NaN;
    return ((moments(history).find((at) => at > from) ?? Number.NaN) - from) / 1e9;
  },
});

export const untilMessage = (kind: string, what: string): Gauge =>
  secondsUntil(what, ({ messages }) =>
    messages
      .filter((message) => message.kind === kind)
      .map(({ sentAt }) => sentAt)
      .sort((a, b) => a - b),
  );

/** Nothing where the trouble lasts to the end of the load. */
export const untilWell = (withinMs: number): Gauge =>
  secondsUntil(`all calls are served within ${withinMs} ms again`, (history) => {
    const calls = callsBetween(history, history.faults[0]?.from ?? 0);
    const bad = calls.filter((call) => isUnserved(call) || tookMs(call) > withinMs);
    const last = greatest(bad.map(({ returnedAt = history.endedAt }) => returnedAt));
    return last > endOf(history) - seconds(0.5) ? [] : [last];
  });
