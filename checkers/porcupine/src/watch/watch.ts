// The online checker. It receives calls and returns as they happen, and reports the first return that cannot be
// linearized. It agrees with `checkOperations` on every prefix, but keeps little: when no operation is in flight, the
// possible states summarize the whole history.
import { checkOperations } from '../check.ts';
import { describeAny, operationText, stateText } from '../model.ts';
import type { Counterexample, Model, Operation, Unknown } from '../types.ts';
import { makePart, type Part } from './partition.ts';

/** Options for `watch`. */
export interface WatchOptions {
  /**
   * The maximum number of configurations per return. A partition that exceeds it becomes `unknown`. Default: 100,000.
   */
  readonly configurations?: number | undefined;
  /**
   * The number of operations per partition to keep for a counterexample, and the maximum number of returns to replay
   * when a slow operation returns. Default: 10,000.
   */
  readonly window?: number | undefined;
}

/**
 * An online linearizability checker, created by `watch`.
 *
 * `call`, `return` and `lose` return `undefined` until a violation is found, and that violation from then on. Each
 * takes an optional `time`, which must be given either always or never, and must not decrease. A call and a return at
 * the same time are concurrent, in whichever order they are reported. Without times, no two events are simultaneous.
 */
export interface Watcher<S, I, O> {
  /** Reports a call. If the process already has an operation in flight, that operation is lost. */
  call(process: Operation['process'], input: I, time?: number): WatchInvalid<S, I, O> | undefined;
  /** Reports a return. Throws a TypeError if the process has no operation in flight. */
  return(process: Operation['process'], output?: O, time?: number): WatchInvalid<S, I, O> | undefined;
  /** Reports that the outcome will never be known. Throws a TypeError if the process has no operation in flight. */
  lose(process: Operation['process'], time?: number): WatchInvalid<S, I, O> | undefined;
  /** Returns the verdict, treating operations that are still in flight as lost. */
  conclude(): WatchResult<S, I, O>;
  /** Returns the number of items held in memory, over all partitions. */
  size(): WatchSize;
}

/** The result of `Watcher.conclude`. */
export type WatchResult<S, I, O> = WatchValid | WatchInvalid<S, I, O> | WatchUnknown;

/** The events so far are linearizable. */
export interface WatchValid {
  readonly verdict: 'valid';
  readonly configurations: number;
}

/** A partition exceeded a limit, and no other partition has a violation. */
export type WatchUnknown = Unknown;

/** A violation found by a `Watcher`. */
export interface WatchInvalid<S, I, O> {
  readonly verdict: 'invalid';
  readonly partition: string | undefined;
  /** The operation that cannot be linearized, as its index in call order over all partitions. */
  readonly stuck: number;
  /** The number of events up to and including its return: the length of the shortest non-linearizable prefix. */
  readonly events: number;
  /**
   * The possible states at the last linearizable point. That is just before `stuck` returned, or before an earlier
   * return that the output of `stuck` contradicts.
   */
  readonly states: readonly S[];
  /** A one-sentence summary. */
  readonly message: string;
  readonly configurations: number;
  /** A counterexample from the most recent operations, if they suffice. Computed on first access. */
  readonly evidence: WatchEvidence<S, I, O> | undefined;
}

/** A counterexample for the window of operations that a `Watcher` kept. */
export interface WatchEvidence<S, I, O> {
  /** The partition's most recent operations, including those still in flight. */
  readonly operations: readonly Operation<I, O>[];
  /** By operation: its index in call order over all partitions. */
  readonly indices: readonly number[];
  /** A possible state before these operations. They are not linearizable from any other possible state either. */
  readonly from: S;
  /** Refers to operations by their index in `operations`. */
  readonly counterexample: Counterexample<S>;
}

/** The number of items of each kind that a `Watcher` holds in memory. */
export interface WatchSize {
  readonly configurations: number;
  /** Returns that may need replaying. */
  readonly returns: number;
  readonly operations: number;
  readonly states: number;
  readonly classes: number;
}

/**
 * Creates an online checker, which detects a violation while the system under test is still running.
 *
 * @example
 * const watcher = watch(register({ initial: 0 }));
 * watcher.call('alice', { action: 'read' });
 * const violation = watcher.return('alice', 1); // 1 was never written
 */
export function watch<S, I, O>(model: Model<S, I, O>, options: WatchOptions = {}): Watcher<S, I, O> {
  const limits = { configurations: options.configurations ?? 100_000, window: options.window ?? 10_000 };
  /** An abandoned partition maps to `undefined`. */
  const parts = new Map<string | undefined, Part<S, I, O> | undefined>();
  const abandoned = new Map<string | undefined, string>();
  const open = new Map<Operation['process'], Open<O> | undefined>();
  let waiting: (() => void)[] = [];
  let calls = 0;
  let events = 0;
  let now = Number.NEGATIVE_INFINITY;
  let configurations = 0;
  let violation: WatchInvalid<S, I, O> | undefined;
  const spend = (count: number): void => {
    configurations += count;
  };

  return {
    call(process, input, time) {
      advance(time);
      open.get(process)?.lose();
      const key = model.partition?.(input);
      if (!parts.has(key)) parts.set(key, makePart(model, key, limits, spend));
      const part = parts.get(key);
      const index = calls++;
      open.set(process, part && !violation ? begin(part, index, process, input) : undefined);
      return violation;
    },
    return(process, output, time) {
      advance(time);
      const operation = take(process, 'returns');
      const [at, position] = [now, events];
      if (time === undefined) operation?.return(output, at, position);
      else waiting.push(() => operation?.return(output, at, position));
      return violation;
    },
    lose(process, time) {
      advance(time);
      take(process, 'is lost')?.lose();
      return violation;
    },
    conclude() {
      settle();
      if (violation) return violation;
      const [first] = abandoned;
      if (first === undefined) return { verdict: 'valid', configurations };
      const where = first[0] === undefined ? '' : `, in ${abandoned.size} of ${parts.size} partitions`;
      return { verdict: 'unknown', reason: `${first[1]}${where}`, configurations };
    },
    size() {
      const sum = { configurations: 0, returns: 0, operations: 0, states: 0, classes: 0 };
      for (const part of parts.values()) {
        const partSize = part?.size();
        if (partSize === undefined) continue;
        for (const name of Object.keys(sum) as (keyof typeof sum)[]) sum[name] += partSize[name];
      }
      return sum;
    },
  };

  function advance(time: number | undefined): void {
    events++;
    const next = time ?? events;
    if (!(next >= now))
      throw new TypeError(`event ${events}: its time is ${next}, which is earlier than the previous event (${now})`);
    if (next > now) settle();
    now = next;
  }

  /** Processes the buffered returns. They wait until time advances, because a call at the same time is concurrent. */
  function settle(): void {
    const due = waiting;
    waiting = [];
    for (const processReturn of due) processReturn();
  }

  function take(process: Operation['process'], verb: string): Open<O> | undefined {
    const operation = open.get(process);
    if (!open.delete(process)) throw new TypeError(`event ${events}: process ${process} ${verb} without a call`);
    return operation;
  }

  function begin(part: Part<S, I, O>, stuck: number, process: Operation['process'], input: I): Open<O> {
    const handle = part.call(stuck, process, input, now);
    const isRelevant = (): boolean => !abandoned.has(part.key) && violation === undefined;
    return {
      lose: () => isRelevant() && handle.lose(),
      return(output, time, position) {
        const outcome = !isRelevant() || handle.return(output, time);
        if (typeof outcome === 'string') {
          abandoned.set(part.key, outcome);
          parts.set(part.key, undefined);
        } else if (!outcome) {
          const name = `${operationText(model, { input, output })} by process ${process}`;
          violation = buildViolation(model, part, name, { stuck, events: position, configurations });
        }
      },
    };
  }
}

/** An in-flight operation whose partition was still being checked when it was called. */
interface Open<O> {
  return(output: O | undefined, time: number, events: number): void;
  lose(): void;
}

type Counts = Record<'stuck' | 'events' | 'configurations', number>;

function buildViolation<S, I, O>(
  model: Model<S, I, O>,
  part: Part<S, I, O>,
  name: string,
  at: Counts,
): WatchInvalid<S, I, O> {
  const states = part.states();
  const examples = states.slice(0, 32).map((state) => stateText(model, state));
  const where = part.key === undefined ? '' : ` of ${JSON.stringify(part.key)}`;
  let evidence: WatchEvidence<S, I, O> | undefined | 'not yet' = 'not yet';
  return {
    verdict: 'invalid',
    partition: part.key,
    ...at,
    states,
    message: `${name} cannot be explained: before it returned, the state${where} could be ${describeAny(examples)}`,
    get evidence() {
      if (evidence === 'not yet') evidence = evidenceOf(model, part);
      return evidence;
    },
  };
}

function evidenceOf<S, I, O>(model: Model<S, I, O>, part: Part<S, I, O>): WatchEvidence<S, I, O> | undefined {
  const kept = part.kept();
  const [from] = kept?.from ?? [];
  if (kept === undefined || from === undefined) return undefined;
  const operations = kept.records.map(({ operation }) => operation);
  const result = checkOperations(from === model.init ? model : withInitialState(model, from), operations);
  if (result.verdict !== 'invalid') return undefined;
  const indices = kept.records.map(({ index }) => index);
  return { operations, indices, from, counterexample: result.counterexample };
}

/** Drops the hooks that analyze a whole history, because they may assume the model's original initial state. */
function withInitialState<S, I, O>(model: Model<S, I, O>, init: S): Model<S, I, O> {
  const { restrict: _, pin: __, decide: ___, ...rest } = model;
  return { ...rest, init };
}
