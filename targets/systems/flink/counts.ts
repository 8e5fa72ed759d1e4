/** The workload `deliveries`, where each number arrives with how many of its key the job had counted by then. */
import { breaches } from '../../../checkers/lib/breaches.ts';
import { defineWorkload } from '../../../harness/core/model/define.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { deliveries, lossOf } from '../../../workloads/deliveries.ts';
import { keys } from './job.ts';

type Counted = readonly [number: number, count: number];

/** A number that comes again has to have the count that it had the first time. */
const rightCounts = breaches({
  name: 'right-counts',
  anomaly: 'wrong-count',
  what: 'counts',
  cases({ operations }) {
    const read = operations.findLast(({ action }) => action === 'read');
    if (read?.completion.type !== 'ok') return [];
    const ranks = Array.from({ length: keys }, () => new Map<number, number>());
    return (read.completion.output as readonly Json[] as readonly Counted[]).map(([number, count]) => {
      const ofKey = ranks[number % keys] as Map<number, number>;
      const rank = ofKey.get(number) ?? ofKey.size + 1;
      ofKey.set(number, rank);
      const breach =
        count === rank
          ? undefined
          : `With ${number} there were ${rank} numbers of its key, and the job counted ${count}.`;
      return { at: read.calledAt, operations: [read.index], breach };
    });
  },
});

export const runningCounts = defineWorkload({
  ...deliveries,
  name: 'running-counts',
  about: 'sends numbers through a job that counts them by key: each comes out once, with the right count',
  checkers: () => [rightCounts, lossOf((arrived) => arrived.map((pair) => (pair as Counted)[0]))],
});
