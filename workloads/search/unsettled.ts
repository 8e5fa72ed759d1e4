/** Reports a group that did not settle after a round. `play/endings/settle.ts` has watched it, and left a note. */

import { formatDuration } from '../../harness/core/measure/format.ts';
import type { Interval } from '../../harness/core/measure/phases.ts';
import { type History, type Nanos, unknownNode } from '../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid } from '../../harness/core/model/verdict.ts';

export const unsettledNote = 'unsettled';

export type Unsettled = {
  readonly anomaly: keyof typeof titles;
  /** When the watch began. It ended with the note. */
  readonly from: Nanos;
  /** As a clause. */
  readonly seen: string;
};

const titles = { unavailable: 'Unavailable', 'diverged-replicas': 'Diverged replicas' };

/** How much longer an interval may have taken because the host was busy. */
type NoiseOf = (history: History, interval: Interval) => Nanos;

const name = 'settling';

export const settling = (noiseOf: NoiseOf): Checker => ({
  name,
  check(history) {
    const [anomaly] = unsettledIn(history, noiseOf);
    return anomaly === undefined
      ? abstained(name, 'no round ended unsettled')
      : invalid(name, [anomaly], anomaly.because);
  },
});

export function unsettledIn(history: History, noiseOf: NoiseOf): Anomaly[] {
  const limit = history.header.load?.recoverWithin ?? 0;
  const notes = history.events.filter((event) => event.name === unsettledNote && event.node === unknownNode);
  return notes.flatMap(({ at, data }) => {
    const { anomaly, from, seen } = data as Unsettled;
    if (at - from <= limit + noiseOf(history, { from, to: at })) return [];
    const allowed = `\`scenario.recoverWithin\` allows ${formatDuration(limit)}`;
    const because = `${titles[anomaly]}: in the ${formatDuration(at - from)} after all faults were healed, ${seen} (${allowed}).`;
    return { name: anomaly, because, operations: [], at, since: from };
  });
}
