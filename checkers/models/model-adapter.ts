/**
 * Connects a porcupine-ts model to histories: translates operations for the model, and translates its results back to the
 * history's indices.
 *
 * An operation with an unknown outcome has no return, because it may take effect after its client stopped waiting.
 */
import {
  type Budget,
  type Operation as Call,
  type Counterexample,
  checkOperations,
  type Model,
  type Result,
  watch,
} from 'pitchpole/porcupine-ts';
import type { Json, Operation } from '../../harness/core/model/types.ts';
import type { Watch } from '../../harness/core/model/verdict.ts';

/** The result of a check. Operations are indices into the history, and states are text. */
type ModelResult =
  | { readonly verdict: 'valid'; readonly configurations: number; orders(): readonly Order[] }
  | { readonly verdict: 'unknown'; readonly reason: string; readonly configurations: number }
  | { readonly verdict: 'invalid'; readonly configurations: number; readonly refutation: Refutation };

/** A legal order for one partition. Indefinite operations that had no effect are omitted. */
interface Order {
  readonly partition: string | undefined;
  readonly order: readonly number[];
}

export interface Refutation {
  readonly message: string;
  readonly stuck: number;
  /** The operations that can be ordered before it. If they are many or the state is large, only the last ones. */
  readonly stations: readonly { readonly operation: number; readonly state: string; readonly changed: boolean }[];
  readonly state: string;
  /** The states that the object could be in before the blocked operation returned. For a stale read, none that is unobserved. */
  readonly possibleStates: readonly string[];
  readonly blocked: readonly { readonly operation: number; readonly why: string }[];
  /** A minimal invalid subset (`Counterexample.core` of porcupine-ts) if one was requested, otherwise all operations. */
  readonly core: readonly number[];
  /** Whether the blocked operation is a read of an earlier state of the object. */
  readonly stale: boolean;
}

export interface ModelAdapter {
  readonly about: string;
  readonly actions: readonly string[];
  /** Checks the operations of one key, or all operations if the model partitions them. Computing a core takes many more checks. */
  check(operations: readonly Operation[], budget: Budget, core?: boolean): ModelResult;
  /** Passes the model, the translated operations and their indices to another kind of check. */
  ask<R>(operations: readonly Operation[], check: Check<R>): R;
  /** Checks operations incrementally during a run. */
  watch(): Watch;
  /** The same adapter with another initial value. Absent if the model has no configurable initial value. */
  startingWith?(initial: Json): ModelAdapter;
}

export type Check<R> = <S, I, O>(model: Model<S, I, O>, calls: readonly Call<I, O>[], indices: readonly number[]) => R;

interface Definition<S, I, O> {
  readonly about: string;
  readonly actions: readonly string[];
  readonly model: Model<S, I, O>;
  /** Returns undefined to drop the operation. An undefined `output` means that it returned without observing anything. */
  translate(operation: Operation): { readonly input: I; readonly output?: O | undefined } | undefined;
  /** The state in which a read would return this output. */
  stateOf?(output: O): S;
  /**
   * Whether the object had `state` before one of `inputs`, or after the last. For large states, this avoids building each one.
   */
  hadState?(inputs: readonly I[], state: S): boolean;
  /** The model with another initial value. */
  startingWith?(initial: Json): Model<S, I, O>;
}

export const adapter = <S, I, O>(definition: Definition<S, I, O>): ModelAdapter => {
  const { startingWith } = definition;
  if (startingWith === undefined) return withModel(definition);
  return {
    ...withModel(definition),
    startingWith: (initial) => adapter({ ...definition, model: startingWith(initial) }),
  };
};

const withModel = <S, I, O>(definition: Definition<S, I, O>): ModelAdapter => {
  const { about, actions, model, translate } = definition;
  // Returns a list instead of taking a callback, because V8 would recompile the loop for each different callback.
  const translateAll = (
    operations: readonly Operation[],
  ): { readonly calls: Call<I, O>[]; readonly indices: number[] } => {
    // Allocated once, because growing a long list copies it many times.
    const calls = new Array<Call<I, O>>(operations.length);
    const indices = new Array<number>(operations.length);
    let count = 0;
    for (const operation of operations) {
      const translated = translate(operation);
      if (translated === undefined) continue;
      const { process, calledAt, returnedAt, completion } = operation;
      const known = completion.type !== 'info' && returnedAt !== undefined;
      const { input, output } = translated;
      calls[count] = known
        ? { process, input, call: calledAt, output, return: returnedAt }
        : { process, input, call: calledAt };
      indices[count++] = operation.index;
    }
    calls.length = count;
    indices.length = count;
    return { calls, indices };
  };
  return {
    about,
    actions,
    check(operations, budget, core = false) {
      const { calls, indices } = translateAll(operations);
      const result = checkOperations(model, calls, { budget, explain: core ? 'core' : 'brief' });
      return toResult(definition, calls, indices, result);
    },
    watch: () => watchModel(model, translate),
    ask(operations, check) {
      const { calls, indices } = translateAll(operations);
      return check(model, calls, indices);
    },
  };
};

/**
 * The search budget of a watch, which exists only to save time. With many indefinite operations, one return can take seconds.
 * Checking the whole history is then faster, because it can use later reads.
 */
const watchBudget = 5_000;

/**
 * Feeds operations to the model as they happen. A call is passed on before its outcome is known, so an operation that turns out
 * to be dropped is treated as indefinite. That can miss a violation but never reports a false one.
 */
function watchModel<S, I, O>(model: Model<S, I, O>, translate: Definition<S, I, O>['translate']): Watch {
  const watcher = watch(model, { configurations: watchBudget });
  const open = new Set<number>();
  return {
    called(operation) {
      const translated = translate({ ...operation, completion: { type: 'ok', output: null } });
      if (translated === undefined) return undefined;
      open.add(operation.index);
      return watcher.call(operation.process, translated.input, operation.calledAt)?.message;
    },
    returned(operation) {
      if (!open.delete(operation.index)) return undefined;
      const { process, completion, returnedAt } = operation;
      const translated = completion.type === 'info' ? undefined : translate(operation);
      const violation =
        translated === undefined
          ? watcher.lose(process, returnedAt)
          : watcher.return(process, translated.output, returnedAt);
      return violation?.message;
    },
  };
}

/** Reports show the end of an order. The states of a whole long one could take gigabytes. */
const maxStations = 10_000;
/** The limit on the stations of a longer order, times the characters of its last state. */
const maxStationText = 200_000;

function toResult<S, I, O>(
  { model, stateOf, hadState }: Definition<S, I, O>,
  calls: readonly Call<I, O>[],
  indices: readonly number[],
  result: Result<S>,
): ModelResult {
  const indexOf = (operation: number): number => indices[operation] as number;
  if (result.verdict === 'unknown') return result;
  if (result.verdict === 'valid') {
    const { verdict, configurations, linearizations } = result;
    // Not a getter: V8 allocates those in the old generation, where this one would keep the calls of every key alive.
    const orders = () => linearizations.map(({ partition, order }) => ({ partition, order: order.map(indexOf) }));
    return { verdict, configurations, orders };
  }
  const key = (state: S): string => JSON.stringify(model.key ? model.key(state) : state);
  const describe = (state: S): string => model.describeState?.(state) ?? JSON.stringify(state);
  const { configurations } = result;
  const counterexample = withoutUnobserved(result.counterexample, calls, model.init, describe);
  const { linearization } = counterexample;
  const lastKey = key(counterexample.state);
  const stuck = calls[counterexample.stuck];
  const readsState =
    stuck?.output !== undefined && stateOf !== undefined && model.readOnly?.(stuck.input, stuck.output);
  const wasEarlier = (seen: S): boolean => {
    const seenKey = key(seen);
    if (seenKey === lastKey) return false;
    if (hadState === undefined) {
      return key(model.init) === seenKey || linearization.some(({ state }) => key(state) === seenKey);
    }
    const inputs = linearization.map(({ operation }) => (calls[operation] as Call<I, O>).input);
    return hadState(inputs, seen);
  };
  const stale = readsState === true && wasEarlier(stateOf(stuck.output as O));
  const shown = Math.min(maxStations, Math.ceil(maxStationText / lastKey.length));
  const isShort = linearization.length <= maxStations && linearization.length * lastKey.length <= 10 * maxStationText;
  const first = isShort ? 0 : linearization.length - shown;
  let before = key(first === 0 ? model.init : (linearization[first - 1] as { readonly state: S }).state);
  const steps = linearization.slice(first).map(({ operation, state }) => {
    const after = key(state);
    const changed = after !== before;
    before = after;
    return { operation: indexOf(operation), state: describe(state), changed };
  });
  return {
    verdict: 'invalid',
    configurations,
    refutation: {
      message: counterexample.message,
      stuck: indexOf(counterexample.stuck),
      stations: steps,
      state: describe(counterexample.state),
      possibleStates: (stale && counterexample !== result.counterexample
        ? [counterexample.state]
        : counterexample.states
      ).map(describe),
      blocked: counterexample.blocked.map(({ operation, because }) => ({
        operation: indexOf(operation),
        why: because,
      })),
      core: counterexample.core.map(indexOf),
      stale,
    },
  };
}

/** The longest order may end with writes that timed out and that nothing has observed. They would look like the cause. */
function withoutUnobserved<S>(
  found: Counterexample<S>,
  calls: readonly Call[],
  init: S,
  describe: (state: S) => string,
): Counterexample<S> {
  const length = found.linearization.findLastIndex(({ operation }) => calls[operation]?.return !== undefined) + 1;
  if (length === found.linearization.length) return found;
  const linearization = found.linearization.slice(0, length);
  const { state } = linearization.at(-1) ?? { state: init };
  // Only the first is known to be illegal in every possible state.
  const blocked = found.blocked.slice(0, 1).map(({ operation, because }) => ({
    operation,
    because: because.replace(/(?<= is not legal in state ).*/s, () => describe(state)),
  }));
  return { ...found, linearization, state, blocked };
}

/** Translates a read. A read that did not succeed is dropped. */
export const readOf = <I>(input: I, { completion }: Operation): { input: I; output: Json } | undefined =>
  completion.type === 'ok' ? { input, output: completion.output } : undefined;

export const failed = ({ completion }: Operation): boolean => completion.type === 'fail';

export const list = (value: Json): readonly Json[] => (Array.isArray(value) ? value : []);
