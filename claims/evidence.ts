/** What speaks to a row: a measurement, or the reason why there is none. */

import type { ClaimVerdict } from '../harness/core/model/claims.ts';
import type { Finding } from '../harness/core/model/finding.ts';

/** @param stored findings of runs on containers */
export type Evidence = (stored: readonly Finding[]) => Promise<ClaimVerdict>;

/** A verdict needs all of them to agree. */
export const seeds = [1, 2, 3] as const;

/** @param table by the ends of ids, with spaces between those that one experiment speaks to */
export const rowsOf = (
  prefix: string,
  table: Readonly<Record<string, Evidence>>,
): readonly (readonly [id: string, Evidence])[] =>
  Object.entries(table).flatMap(([ends, evidence]) => ends.split(' ').map((end) => [prefix + end, evidence] as const));

export function verdictOf(outcomes: readonly (boolean | undefined)[], because: string): ClaimVerdict {
  const [first] = outcomes;
  if (outcomes.some((outcome) => outcome !== first))
    return { status: 'undecided', because: `${because} The seeds disagree.` };
  return { status: first === undefined ? 'undecided' : first ? 'confirmed' : 'refuted', because };
}

/** An experiment could decide it. The reason says what it would take. */
export const untried =
  (because: string): Evidence =>
  async () => ({ status: 'not-tried', because });

/** No experiment on one machine could. */
export const beyond =
  (because: string): Evidence =>
  async () => ({ status: 'out-of-reach', because });

export const advice = beyond(
  'It is advice on how a team should work, and names no outcome that a run could contradict.',
);
export const rating = beyond('It is a rating on a scale that the document does not define.');
export const needs = (system: string): Evidence =>
  untried(`It is about ${system}, and no experiment of this page runs that.`);

/** With a sentence on how far the measurement goes. */
export const remarked =
  (evidence: Evidence, remark: string): Evidence =>
  async (stored) => {
    const verdict = await evidence(stored);
    return { ...verdict, because: `${verdict.because} ${remark}` };
  };

/** What confirms the opposite of a row refutes it. */
export const counterexample =
  (evidence: Evidence): Evidence =>
  async (stored) => {
    const verdict = await evidence(stored);
    return { ...verdict, status: verdict.status === 'confirmed' ? 'refuted' : 'undecided' };
  };

/** One run at a time: the simulator guards the clocks of the whole process. */
export async function inTurn<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) results.push(await work(item));
  return results;
}
