// Once a growing state can no longer lead to any read, its exact value is irrelevant. Collapsing all such states into
// one keeps forgotten appends from producing new states without bound. Only cores need this: the main search prunes
// with its lookahead.
import type { Model, Operation } from '../types.ts';

/** Wraps the model so that all states that lead to none of the reads in `given` become one. See `Growth.outgrown`. */
export function collapseOutgrown<S, I, O>(model: Model<S, I, O>, given: readonly Operation<I, O>[]): Model<S, I, O> {
  const { growth } = model;
  const outgrown = growth?.outgrown;
  if (growth === undefined || outgrown === undefined) return model;
  const reads = given.filter(
    ({ input, output, return: returned }) => returned !== undefined && model.readOnly?.(input, output),
  );
  const isUseful = (state: S): boolean => reads.some(({ input, output }) => growth.leadsTo(state, input, output));
  if (isUseful(outgrown)) return model;
  return {
    ...model,
    step(state, input, output) {
      const after = model.step(state, input, output);
      return after === undefined || isUseful(after) ? after : outgrown;
    },
  };
}
