/** Where no fault excuses it, nothing piles up: no queue, no lag, no files. `calm.ts` says what counts as calm. */

import type { Checker } from '../../harness/core/model/verdict.ts';
import { type CalmOptions, inCalm } from '../lib/calm.ts';

/** @param limits the most that any node may show of each of these gauges */
export const backlog = (limits: Readonly<Record<string, number>>, options: CalmOptions = {}): Checker =>
  inCalm('backlog', options, {
    anomaly: 'piles-up',
    tolerated: 0,
    samples: ({ observations }) =>
      observations.flatMap(({ at, node, metrics }) =>
        Object.entries(limits).flatMap(([gauge, most]) => {
          const value = metrics[gauge];
          if (value === undefined) return [];
          const trouble = value > most ? `${gauge} was ${value} at ${node}, where ${most} are enough` : undefined;
          return [{ from: at, to: at, trouble }];
        }),
      ),
  });
