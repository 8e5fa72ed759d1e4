import { groupsOf } from '#harness/core/util/groups';
import { type Placeholder, regeneratesContracts, regeneratesDefaultRuns } from './pinned.ts';

let releases = 0;

/** One run for every second owner. The releases take turns, so each owner is tried with half of them. */
function oneOfSomeOwners(all: readonly Placeholder[]): Placeholder[] {
  const turn = releases++;
  return groupsOf(all, ({ owner }) => owner).flatMap(([first], index) => ((index + turn) % 2 === 0 ? first : []));
}

regeneratesDefaultRuns(oneOfSomeOwners);
regeneratesContracts(oneOfSomeOwners);
