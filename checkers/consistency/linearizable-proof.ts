/** Chooses the operations that a violation of linearizability cites. */
import { type Operation as Call, checkOperations, type Model } from 'pitchpole/porcupine-ts';
import { precedes } from '../../harness/core/history/precedes.ts';
import { maxEntries } from '../../harness/core/model/bounded.ts';
import type { Operation } from '../../harness/core/model/types.ts';
import { type Effort, hasOutcome, indicesOf, knowingOnly, proofOf, sourcesOf } from '../lib/proof.ts';
import type { ModelAdapter, Refutation } from '../models/model-adapter.ts';

/** A violation on one key. */
export interface Violation {
  readonly key: string | undefined;
  readonly operations: readonly Operation[];
  readonly refutation: Refutation;
  /** The first operation that no order explains. */
  readonly stuck: Operation;
}

/** With more operations before the violation, the likely proof is cited without a check. */
const maxOperations = 20_000;
/** The search budget of one attempt. It grows with the operations, because each needs some of it even without a search. */
const attempt = { configurations: 200, steps: 10_000, perOperation: 4 };
/** Cited if there is no proof that a verdict can hold. */
const maxLikely = 5;

/**
 * The blocked operation comes first, and then the change that it most likely contradicts. Shrinking starts from these two.
 *
 * @param missed the acknowledged writes that its result lacks
 */
export function citedBy(
  violation: Violation,
  missed: readonly Operation[],
  model: ModelAdapter,
  effort: Effort,
): Operation[] {
  const { operations, stuck } = violation;
  const earlier = calledUntil(operations, [stuck]).filter((one) => one !== stuck);
  const guessed =
    missed.length > 0 ? missed.slice(0, 1) : [...lastKnownChange(violation), ...sourcesOf(stuck, earlier)];
  const likely = guessed.filter(hasOutcome);
  const unchecked = [...new Set([stuck, ...likely.slice(0, maxLikely)])];
  if (earlier.length > maxOperations) return unchecked;
  function remains(cited: readonly Operation[]): boolean {
    const vague = knowingOnly(calledUntil(operations, cited), indicesOf(cited));
    return model.ask(vague, (rules, calls) => isRefuted(rules, calls, cited.length, effort));
  }
  const proof = proofOf({ shown: [stuck], likely, others: earlier.filter(hasOutcome).reverse(), effort, remains });
  if (proof.length > maxEntries) return unchecked;
  // A result that nothing could explain is its own proof. The last change shows what was expected.
  return proof.length > 1 ? proof : [stuck, ...likely.slice(0, 1)];
}

class OutOfSteps extends Error {}

/** Each configuration may try every operation of unknown outcome, so the model's steps are limited too. */
function isRefuted<S, I, O>(
  model: Model<S, I, O>,
  calls: readonly Call<I, O>[],
  known: number,
  effort: Effort,
): boolean {
  let steps = 0;
  const step: typeof model.step = (state, input, output) => {
    if (++steps > attempt.steps + attempt.perOperation * calls.length) throw new OutOfSteps();
    return model.step(state, input, output);
  };
  const budget = { configurations: attempt.configurations + attempt.perOperation * known };
  try {
    return (model.decide?.(calls) ?? checkOperations({ ...model, step }, calls, { budget })).verdict === 'invalid';
  } catch (error) {
    if (error instanceof OutOfSteps) return false;
    throw error;
  } finally {
    effort.left -= Math.max(calls.length, steps / attempt.perOperation);
  }
}

/** An operation that is called after these have returned cannot explain their results. */
function calledUntil(operations: readonly Operation[], cited: readonly Operation[]): Operation[] {
  const end = cited.reduce((latest, { returnedAt = Infinity }) => Math.max(latest, returnedAt), -Infinity);
  return operations.filter(({ calledAt }) => calledAt <= end);
}

/** The last write that was acknowledged before the blocked operation began, and a read that had observed a later one. */
function lastKnownChange({ operations, refutation: { stations }, stuck }: Violation): Operation[] {
  const ordered = new Set(stations.map(({ operation }) => operation));
  const done = operations.filter((one) => ordered.has(one.index) && hasOutcome(one) && precedes(one, stuck));
  const byIndex = new Map(done.map((one) => [one.index, one]));
  const known = stations.filter(({ operation }) => byIndex.has(operation));
  const [write, last] = [known.findLast(({ changed }) => changed), known.at(-1)];
  const chosen = last?.state === write?.state ? [write] : [last, write];
  return chosen.flatMap((station) => (station && byIndex.get(station.operation)) ?? []);
}
