// Random histories for any model. Simulated clients run against one correct object, and then some outputs are replaced,
// so that both verdicts are common. Times are small integers, so ties are common too.
import * as fc from 'fast-check';
import type { Model, Operation } from '../types.ts';

export interface Kind<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly input: fc.Arbitrary<I>;
  /** Adapts an input to the state, for example to compare with the current value or to remove an existing element. */
  choose?(state: S, input: I): I;
  /** The output of a correct object, or `undefined` if there is none. */
  answer(state: S, input: I): O | undefined;
  /** Outputs to substitute for the correct one. */
  readonly wrongOutput: fc.Arbitrary<O | undefined>;
}

/** Histories of `min` to `max` operations by up to four clients. */
export function histories<S, I, O>(kind: Kind<S, I, O>, max = 8, min = 1): fc.Arbitrary<Operation<I, O>[]> {
  const entry = fc.record({
    input: kind.input,
    process: fc.integer({ min: 0, max: 3 }),
    wait: fc.integer({ min: 0, max: 3 }),
    before: fc.integer({ min: 0, max: 4 }),
    after: fc.integer({ min: 0, max: 4 }),
    fate: fc.constantFrom('right', 'right', 'right', 'right', 'lie', 'lost', 'lost without effect', 'unseen'),
    wrongOutput: kind.wrongOutput,
  });
  return fc.array(entry, { minLength: min, maxLength: max, size: 'max' }).map((plans) => build(kind, plans));
}

export interface Plan<I, O> {
  input: I;
  process: number;
  wait: number;
  before: number;
  after: number;
  fate: string;
  wrongOutput: O | undefined;
}

export function build<S, I, O>(kind: Kind<S, I, O>, plans: readonly Plan<I, O>[]): Operation<I, O>[] {
  const { model } = kind;
  const free = [0, 0, 0, 0];
  const timed = plans.map((plan, index) => {
    const call = (free[plan.process] as number) + plan.wait;
    const effect = call + plan.before;
    free[plan.process] = effect + plan.after;
    return { plan, index, call, effect, end: effect + plan.after, output: undefined as O | undefined, effected: true };
  });
  const states = new Map<string | undefined, S>();
  for (const entry of timed.toSorted((a, b) => a.effect - b.effect)) {
    const partition = model.partition?.(entry.plan.input);
    const state = states.has(partition) ? (states.get(partition) as S) : model.init;
    if (kind.choose) entry.plan = { ...entry.plan, input: kind.choose(state, entry.plan.input) };
    if (entry.plan.fate === 'lost without effect') continue;
    entry.output = kind.answer(state, entry.plan.input);
    const after = model.step(state, entry.plan.input, entry.output);
    if (after === undefined) entry.effected = false;
    else states.set(partition, after);
  }
  return timed.flatMap(({ plan, call, end, output, effected }) => {
    const base = { process: plan.process, input: plan.input, call };
    if (plan.fate.startsWith('lost')) return [base];
    // An operation that is not legal, such as acquiring a held lock, blocks and never returns.
    if (!effected) return plan.fate === 'lie' ? [{ ...base, return: end }] : [base];
    if (plan.fate === 'unseen') return [{ ...base, return: end }];
    return [{ ...base, return: end, output: plan.fate === 'lie' ? plan.wrongOutput : output }];
  });
}
