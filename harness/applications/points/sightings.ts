/** The differences that tries have shown, and that have no verdict yet. However a run ends, each of them is in its result. */

import { areStrangers } from './check/answers.ts';
import type { Assessment } from './check/assess.ts';
import { suspicionOf } from './confirm.ts';
import type { FlowPoint } from './model.ts';
import type { Result } from './report/account.ts';
import { diagnose } from './report/diagnosis.ts';
import { sentenceOf } from './report/finding.ts';
import type { Run } from './run.ts';
import { isUsual } from './try.ts';

interface Sighting {
  readonly last: Assessment;
  /** The number of tries that showed a difference. */
  readonly count: number;
  /** Its point is inconclusive for as long as it has no result. */
  readonly hasRecurred: boolean;
}

export class Sightings {
  readonly #open = new Map<FlowPoint, Sighting>();
  readonly #recurred: Run['recurred'];

  constructor(recurred: Run['recurred']) {
    this.#recurred = recurred;
  }

  /** Takes each try of a point. */
  add(point: FlowPoint, assessment: Assessment): void {
    if (isUsual(assessment) || (point.variant && areStrangers(assessment.tried))) return;
    const count = (this.#open.get(point)?.count ?? 0) + 1;
    const isSeenByClient = assessment.kind === 'visible' || assessment.wrongAnswer !== undefined;
    const hasRecurred = count > 1 && isSeenByClient;
    this.#open.set(point, { last: assessment, count, hasRecurred });
    if (!hasRecurred) return;
    // No cache has been given the time to expire yet.
    const seen = { ...assessment, staleFor: undefined };
    this.#recurred({ point: point.id, id: diagnose(point, seen).id, because: sentenceOf(point, seen) });
  }

  at(point: FlowPoint): Sighting | undefined {
    return this.#open.get(point);
  }

  /** The point's own result now says what became of its difference. */
  close(point: FlowPoint): void {
    this.#open.delete(point);
  }

  /** Those that do not make their points inconclusive. */
  asSuspicions(): ReadonlyMap<FlowPoint, Result> {
    const weak = [...this.#open].filter(([, { hasRecurred }]) => !hasRecurred);
    return new Map(weak.map(([point, { last }]) => [point, suspicionOf(point, last, 'unconfirmed')]));
  }
}
