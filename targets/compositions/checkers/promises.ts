/** Promises about time that several compositions make, each for the faults and the load of its own pattern. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { staleness } from '../../../checkers/consistency/staleness.ts';
import { rates } from '../../../checkers/traffic/rates.ts';
import { isDisturbed } from '../../../harness/core/measure/series.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { History, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { answeredWithin } from '../../mechanisms/parts/recovery.ts';

export interface InTimeOptions {
  readonly anomaly: string;
  /** Of the calls, as the beginning of a sentence: `While the store was slow`. */
  readonly when: string;
  readonly withinMs: number;
  readonly atLeast: number;
  calls(history: History): readonly Operation[];
}

/** So great a share of these calls succeeds in time. */
export const inTime = ({ anomaly, when, withinMs, atLeast, calls }: InTimeOptions): Checker =>
  onlyAsPlanned(
    unlessTooBusy(
      rates({
        name: 'in-time',
        anomaly,
        events: `calls served within ${withinMs} ms`,
        because: 'though nothing was wrong with them',
        claim: { atLeast },
        optional: true,
        samples(history) {
          const all = calls(history);
          const late = all.filter((call) => !answeredWithin(withinMs)(call));
          const operations = late.slice(0, 5).map(({ index }) => index);
          return all.length === 0
            ? []
            : [{ what: when, events: all.length - late.length, trials: all.length, operations }];
        },
      }),
    ),
  );

/** Old values may be served during a fault and for `recoveryMs` after it; at all other times none is older than `withinMs`. */
export const freshInCalm = (withinMs: number, recoveryMs: number): Checker =>
  onlyAsPlanned(
    unlessTooBusy({
      name: 'fresh-in-calm',
      check(history) {
        const operations = history.operations.filter(
          ({ action, calledAt, returnedAt = history.endedAt }) =>
            action !== 'read' ||
            !isDisturbed(history, { from: calledAt, to: returnedAt }, { after: milliseconds(recoveryMs) }),
        );
        return { ...staleness({ withinMs }).check({ ...history, operations }), checker: 'fresh-in-calm' };
      },
    }),
  );
