/** Tells the lanes of a page which exits were expected. The rules for that are too large for the script of every report. */
import { deathsOf } from '../../harness/core/measure/deaths.ts';
import type { History } from '../../harness/core/model/types.ts';

/** Adds the nemesis that explains an exit to its event, as `causedBy`. */
export function withExitCauses(history: History): History {
  const expected = deathsOf(history).filter(({ of }) => of === 'fault');
  if (expected.length === 0) return history;
  const causes = new Map(expected.map(({ event, fault }) => [event, fault?.nemesis]));
  const events = history.events.map((event) => {
    const causedBy = causes.get(event);
    return causedBy === undefined ? event : { ...event, data: { ...Object(event.data), causedBy } };
  });
  return { ...history, events };
}
