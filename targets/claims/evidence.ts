/** The evidence for a claim: an experiment, or the reason why there is none. */

import type { ConfigurationReport } from '../../harness/core/model/configuration-report.ts';
import type { Finding } from '../catalogue/results.ts';
import type { ClaimVerdict } from './model.ts';

/** State shared by all claims of one evaluation. */
export interface Session {
  /** Findings of stored runs on containers. */
  readonly containerRuns: readonly Finding[];
  /** Reports of stored runs with `--system-config`. */
  readonly configurations: readonly ConfigurationReport[];
  readonly results: Map<unknown, Promise<unknown>>;
}

export type Evidence = (session: Session) => Promise<ClaimVerdict>;

/** Runs `work` once per session and key, because several claims often share an experiment. */
export const shared =
  <Result>(work: () => Promise<Result>, key: unknown = work) =>
  ({ results }: Session): Promise<Result> => {
    if (!results.has(key)) results.set(key, work());
    return results.get(key) as Promise<Result>;
  };

/** A verdict requires the same outcome on all of these seeds. */
export const seeds = [1, 2, 3] as const;

/** @param table evidence by claim ID without the prefix. A key may hold several IDs, separated by spaces. */
export const rowsOf = (
  prefix: string,
  table: Readonly<Record<string, Evidence>>,
): readonly (readonly [id: string, Evidence])[] =>
  Object.entries(table).flatMap(([ids, evidence]) => ids.split(' ').map((id) => [prefix + id, evidence] as const));

/** @param outcomes for each seed, whether the claim held; undefined if the run does not decide it */
export function verdictOf(
  experiment: string,
  outcomes: readonly (boolean | undefined)[],
  because: string,
): ClaimVerdict {
  const [first] = outcomes;
  const agree = outcomes.every((outcome) => outcome === first);
  return {
    status: !agree || first === undefined ? 'undecided' : first ? 'confirmed' : 'refuted',
    because: agree ? because : `${because} The seeds disagree.`,
    experiment,
    basis: 'simulation',
  };
}

/** An experiment could decide the claim. The reason says what it would require. */
export const notTried =
  (because: string): Evidence =>
  async () => ({ status: 'not-tried', because });

/** No experiment on one machine could decide the claim. */
export const outOfReach =
  (because: string): Evidence =>
  async () => ({ status: 'out-of-reach', because });

export const advice = outOfReach('This is advice. It names no outcome that a run could contradict.');
export const rating = outOfReach('This is a rating on a scale that the specification does not define.');
export const ranking = outOfReach(
  'This ranks design choices. A run can show that a mechanism works, but not that it is the one to choose or avoid.',
);
export const needs = (system: string): Evidence => notTried(`This requires ${system}, which no experiment here runs.`);

const amended =
  (evidence: Evidence, amend: (verdict: ClaimVerdict) => Partial<ClaimVerdict>): Evidence =>
  async (session) => {
    const verdict = await evidence(session);
    return { ...verdict, ...amend(verdict) };
  };

/** Adds a sentence about the limits of the experiment. */
export const withNote = (evidence: Evidence, note: string): Evidence =>
  amended(evidence, ({ because }) => ({ because: `${because} ${note}` }));

/** The experiment shows the claim, but could not have contradicted it. The reason says why. */
export const illustrated = (evidence: Evidence, reason: string): Evidence =>
  amended(withNote(evidence, reason), ({ status }) => ({
    status: status === 'confirmed' ? 'illustrated' : 'undecided',
  }));

export const byDefinition = (evidence: Evidence): Evidence =>
  illustrated(evidence, 'This is how the failure is defined, so no run could contradict it.');
export const byConfiguration = (evidence: Evidence): Evidence =>
  illustrated(evidence, 'This only shows that our implementation does what it is configured to do.');

/** The result is reported, but it would be unfair to base a verdict on it. The reason says why. */
export const inconclusive = (evidence: Evidence, reason: string): Evidence =>
  amended(withNote(evidence, reason), () => ({ status: 'undecided' }));

/** The experiment tests the opposite of the claim, so a confirmation refutes the claim. */
export const counterexample = (evidence: Evidence): Evidence =>
  amended(evidence, ({ status }) => ({ status: status === 'confirmed' ? 'refuted' : 'undecided' }));

/** Tests two cases of one claim. If they disagree, the claim is undecided. */
export const both =
  (first: Evidence, second: Evidence): Evidence =>
  async (session) => {
    const [a, b] = [await first(session), await second(session)];
    const because = `${a.because} ${b.because}`;
    if (a.status === b.status) return { ...a, because };
    return { ...a, status: 'undecided', because: `${because} The claim holds in some cases only.` };
  };

/** If the claim is refuted, explains what is wrong and why. Claims with the same explanation are one finding. */
export const withFinding = (evidence: Evidence, finding: string): Evidence =>
  amended(evidence, ({ status }) => (status === 'refuted' ? { finding } : {}));

/** Runs must not overlap, because the simulator takes over the clocks of the whole process. */
export async function mapSeries<Item, Result>(
  items: readonly Item[],
  work: (item: Item, index: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const [index, item] of items.entries()) results.push(await work(item, index));
  return results;
}
