/**
 * Goodput: once the faults are over, clients are served again. A system can stay overloaded by its own retries long after
 * what started it is gone (a metastable failure, Bronson et al., HotOS 2021); one success proves no recovery.
 */

import { isDisturbed, quietAfterHeals } from '../../harness/core/measure/series.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { stallsWithBacklog } from '../lib/stalls.ts';
import { rates } from '../traffic/rates.ts';

export interface GoodputOptions {
  /** Share of the calls that must succeed. */
  readonly atLeast?: number;
  /** How long a system may take to recover from a fault. */
  readonly afterMs?: number;
  /** An answer that takes longer comes too late; where absent any will do. */
  readonly withinMs?: number;
}

export const goodput = ({ atLeast = 0.9, afterMs = 5000, withinMs }: GoodputOptions = {}): Checker =>
  rates({
    name: 'goodput',
    anomaly: 'metastable-failure',
    events: 'calls answered in time',
    because: 'though no fault was at work any more',
    claim: { atLeast },
    alpha: 1e-6,
    // Where faults go on to the end there is no time after them.
    optional: true,
    samples: (history) =>
      quietAfterHeals(history, seconds(afterMs / 1000)).flatMap(({ from, to }) => {
        // Calls that wait behind one stall fail together, and the test takes each for a trial of its own.
        const stalls = stallsWithBacklog(history);
        const calls = history.operations.filter(
          ({ calledAt, returnedAt = history.endedAt, phase }) =>
            calledAt >= from &&
            calledAt < to &&
            phase !== 'final' &&
            !stalls.some((stall) => calledAt >= stall.from && calledAt < stall.to) &&
            // The next fault may take calls that were under way when it began.
            !isDisturbed(history, { from: calledAt, to: returnedAt }),
        );
        // Between two faults there may be a moment: too little to tell, and no reason for doubt.
        if (calls.length < fewest) return [];
        const late = calls.filter(
          ({ completion, calledAt, dueAt = calledAt, returnedAt = Number.POSITIVE_INFINITY }) =>
            completion.type !== 'ok' || returnedAt - dueAt > (withinMs ?? Number.POSITIVE_INFINITY) * 1e6,
        );
        const sample = {
          what: `From ${afterMs} ms after the heal at ${Math.round(from / 1e6 - afterMs)} ms`,
          events: calls.length - late.length,
          trials: calls.length,
          at: from,
          operations: late.slice(0, 5).map(({ index }) => index),
        };
        return [sample];
      }),
  });

const fewest = 20;
