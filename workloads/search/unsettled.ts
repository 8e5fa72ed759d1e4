/** Reports a group that did not settle after a round. `play/endings/settle.ts` has watched it, and left a note. */

import { formatDuration } from '../../harness/core/measure/format.ts';
import type { Interval } from '../../harness/core/measure/phases.ts';
import { type History, type Nanos, unknownNode } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';

export const unsettledNote = 'unsettled';

export type Unsettled = {
  readonly anomaly: keyof typeof titles;
  /** When the watch began. It ended with the note. */
  readonly from: Nanos;
  /** As a clause. */
  readonly seen: string;
};

const titles = { unavailable: 'Unavailable', 'diverged-replicas': 'Diverged replicas' };

/** @param noiseOf how much longer an interval may have taken because the host was busy */
export function unsettledIn(history: History, noiseOf: (history: History, interval: Interval) => Nanos): Anomaly[] {
  const limit = history.header.load?.recoverWithin ?? 0;
  const notes = history.events.filter(({ name, node }) => name === unsettledNote && node === unknownNode);
  return notes.flatMap(({ at, data }) => {
    const { anomaly, from, seen } = data as Unsettled;
    if (at - from <= limit + noiseOf(history, { from, to: at })) return [];
    const allowed = `\`scenario.recoverWithin\` allows ${formatDuration(limit)}`;
    const because = `${titles[anomaly]}: in the ${formatDuration(at - from)} after all faults were healed, ${seen} (${allowed}).`;
    return { name: anomaly, because, operations: [], at, since: from };
  });
}
