/**
 * Isolation: while one dependency is ill, calls to the others go on as before. Only the illness of the nemesis `dependency` is looked
 * at, in times without other faults: a partition or a dead caller takes healthy calls down too, and no bulkhead helps against it.
 */

import { isDisturbed } from '../../harness/core/measure/series.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { rates, type Sample } from './rates.ts';

export interface IsolationOptions {
  /** Milliseconds in which a healthy dependency's calls are answered, counted from when they were due. */
  readonly withinMs: number;
  /** The share that must be. */
  readonly atLeast?: number;
}

const illness = 'dependency';

/** Whom an operation is for: the field `to` of its input. */
const dependencyOf = ({ input }: Operation): unknown =>
  typeof input === 'object' && input !== null && 'to' in input ? input.to : undefined;

export const isolation = ({ withinMs, atLeast = 0.95 }: IsolationOptions): Checker =>
  rates({
    name: 'isolation',
    anomaly: 'spread-failure',
    events: 'calls to healthy dependencies answered in time',
    because: 'though only another dependency was ill',
    claim: { atLeast },
    alpha: 1e-6,
    optional: true,
    samples: (history) => samplesOf(history, withinMs),
  });

const fewest = 20;

function samplesOf(history: History, withinMs: number): readonly Sample[] {
  return history.faults
    .filter(({ nemesis, skipped }) => nemesis === illness && skipped === undefined)
    .flatMap(({ nodes, from, until = history.endedAt }): Sample[] => {
      const calls = history.operations.filter((operation) => {
        const { calledAt, returnedAt = history.endedAt, phase } = operation;
        const isMeant = calledAt >= from && calledAt < until && phase !== 'final';
        const isHealthy = !nodes.some((node) => node === dependencyOf(operation));
        const during = { from: calledAt, to: returnedAt };
        return isMeant && isHealthy && !isDisturbed(history, during, { after: milliseconds(1000), besides: [illness] });
      });
      const late = calls.filter(
        ({ completion, calledAt, dueAt = calledAt, returnedAt = history.endedAt }) =>
          completion.type !== 'ok' || returnedAt - dueAt > milliseconds(withinMs),
      );
      // A moment between other faults is too little to tell, and no reason for doubt.
      if (calls.length < fewest) return [];
      return [
        {
          what: `While ${nodes.join(' ')} was ill from ${Math.round(from / 1e6)} ms on`,
          ...{ events: calls.length - late.length, trials: calls.length, at: from },
          operations: late.slice(0, 5).map(({ index }) => index),
        },
      ];
    });
}
