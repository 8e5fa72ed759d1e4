/** Finds out whether a failed run ended before its steps were over. That matters if the failure is a known one. */
import type { EarlyEnd } from '../model/finding.ts';
import { hookFault, type Situation, situationNote } from '../model/steps.ts';
import type { Scenario } from '../model/target.ts';
import type { History, Json } from '../model/types.ts';
import { nextEpisodeNote } from './episodes.ts';
import { isOk } from './outcomes.ts';
import { injectedFaults } from './phases.ts';

/** @param wasStopped `--stop-early` has ended the load */
export function earlyEndOf(history: History, { steps, faults }: Scenario, wasStopped: boolean): EarlyEnd | undefined {
  const noted = (name: string): Json | undefined =>
    history.events.findLast((event) => event.kind === 'note' && event.name === name)?.data;
  const situation = noted(situationNote) as Situation | undefined;
  const isComplete = steps === undefined ? !wasStopped : situation?.arose === true;
  if (isComplete) return undefined;
  const expectsFaults = (steps?.nemeses ?? faults).length > 0;
  const nextEpisode = noted(nextEpisodeNote);
  return {
    because: situation?.because ?? 'it stopped at the violation',
    at: history.endedAt,
    isBeforeFaults: expectsFaults && !hasFaultOnWorkingService(history),
    ...(typeof nextEpisode === 'number' && { nextEpisode }),
  };
}

/** A service that has failed this many requests in a row has stopped working. */
const failuresOfOutage = 20;

/** Whether any fault met a working service. A fault tests nothing if the service had stopped for good before it. */
function hasFaultOnWorkingService(history: History): boolean {
  const first = injectedFaults(history).find(({ nemesis }) => nemesis !== hookFault);
  if (first === undefined) return false;
  const sinceLastSuccess = history.operations.slice(history.operations.findLastIndex(isOk) + 1);
  return sinceLastSuccess.filter(({ calledAt }) => calledAt < first.from).length < failuresOfOutage;
}
