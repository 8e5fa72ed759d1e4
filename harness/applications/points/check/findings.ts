/** Reads the findings of a history. */

import type { JsonObject } from '#harness/core/model/types';
import { type Anomaly, type Checker, invalid, unknown, valid } from '#harness/core/model/verdict';

/** The notes in the history: one whenever a finding is confirmed or extended, and one at the end with the number of points. */
export const findingNotes = { finding: 'finding', compared: 'compared' } as const;

/** Any other finding is listed after these, and does not end the search for them. */
export const isWrongData = ({ name }: Anomaly): boolean => name !== 'server-error' && name !== 'node-crashed';

/** A finding takes many runs with the stores at hand, so the history has the result of the comparison. */
export const findingsChecker = (name: string): Checker => ({
  name,
  check({ events }) {
    const noted = (note: string) => events.filter((event) => event.name === note).map(({ data }) => data);
    const versions = noted(findingNotes.finding) as unknown as readonly Anomaly[];
    const anomalies = [...new Map(versions.map((anomaly) => [anomaly.id, anomaly])).values()].sort(
      (a, b) => Number(isWrongData(b)) - Number(isWrongData(a)),
    );
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const [end] = noted(findingNotes.compared) as readonly JsonObject[];
    return end === undefined
      ? unknown(name, 'the test ended before its last point')
      : valid(name, `no finding at ${end.points} points`);
  },
});
