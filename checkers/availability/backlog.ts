/**
 * Checks that gauges such as queue length, replication lag or file count stay bounded while no fault is active.
 * Simulator only.
 *
 * Anomaly: `piles-up`.
 */

import { metricOf } from '../../harness/core/measure/series.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { type FaultFreeOptions, faultFreeChecker } from '../lib/fault-free.ts';

/**
 * @param limits the maximum value of each gauge on any node, by gauge name
 * @example backlog({ queue_length: 100 }, { recoveryMs: '2s' })
 */
export const backlog = (limits: Readonly<Record<string, number>>, options: FaultFreeOptions = {}): Checker =>
  faultFreeChecker('backlog', options, {
    anomaly: 'piles-up',
    tolerated: 0,
    samples: ({ observations }) =>
      observations.flatMap((observation) =>
        Object.entries(limits).flatMap(([gauge, limit]) => {
          const { at, node } = observation;
          const value = metricOf(observation, gauge);
          if (value === undefined) return [];
          return [
            {
              from: at,
              to: at,
              problem: value > limit ? `${gauge} was ${value} on ${node} (limit: ${limit})` : undefined,
            },
          ];
        }),
      ),
  });
