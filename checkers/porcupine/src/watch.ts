// A checker that is told of each call and return as it happens, and speaks up at the first return that nothing explains.
// It is as strict as the checker of whole histories, at every moment, and forgets nearly everything: once no operation
// is under way, all that a history was is the states in which it may have left the object.
import { checkOperations } from './check.ts';
import { describeAny, operationText, stateText } from './model.ts';
import type { Counterexample, Model, Operation, Unknown } from './types.ts';
import { makePart, type Part } from './watch-partition.ts';

export interface WatchOptions {
  /** How many configurations to look at for one return before the partition is given up as `unknown`. Default 100 000. */
  readonly configurations?: number | undefined;
  /**
   * How many operations of a partition to keep for a counterexample, and how many returns to look back when an operation that
   * took long returns at last. Default 10 000.
   */
  readonly window?: number | undefined;
}

/**
 * All three take an optional `time`, by the clock of `Operation`: a call and a return at the same time are then concurrent, in
 * whatever order they are told. Give it always or never, and let it never run backwards. Without, no two events are concurrent.
 *
 * All three return `undefined` while nothing is wrong, and the conviction from the first moment on when there is one.
 */
export interface Watcher<S, I, O> {
  /** If the process has an operation under way, that one is lost. */
  call(process: Operation['process'], input: I, time?: number): WatchInvalid<S, I, O> | undefined;
  /** Throws a TypeError for a process that has no operation under way. */
  return(process: Operation['process'], output?: O, time?: number): WatchInvalid<S, I, O> | undefined;
  /** Nobody will ever know what came of it. Throws as `return` does. */
  lose(process: Operation['process'], time?: number): WatchInvalid<S, I, O> | undefined;
  /** The verdict, with all that is still under way as lost. */
  conclude(): WatchResult<S, I, O>;
  /** What is held in memory, over all partitions. */
  size(): WatchSize;
}

export type WatchResult<S, I, O> = WatchValid | WatchInvalid<S, I, O> | WatchUnknown;

export interface WatchValid {
  readonly verdict: 'valid';
  readonly configurations: number;
}

export type WatchUnknown = Unknown;

export interface WatchInvalid<S, I, O> {
  readonly verdict: 'invalid';
  readonly partition: string | undefined;
  /** The operation that cannot be explained: how many were called before it, over all partitions. */
  readonly stuck: number;
  /** How many events were told until it returned. That much of the history is not linearizable, and less is. */
  readonly events: number;
  /**
   * The states in which the object may have been at the last moment up to which all can be explained: right before `stuck`
   * returned, or before a return while it was under way, if what it returned makes that one impossible.
   */
  readonly states: readonly S[];
  readonly message: string;
  readonly configurations: number;
  /** The last operations, if they are enough to explain it. Worked out when asked for. */
  readonly evidence: WatchEvidence<S, I, O> | undefined;
}

export interface WatchEvidence<S, I, O> {
  /** Operations of the partition, with those that did not return yet. */
  readonly operations: readonly Operation<I, O>[];
  /** By operation: how many were called before it, over all partitions. */
  readonly indices: readonly number[];
  /** A state in which the object may have been before them; there may have been others, from which there is no order either. */
  readonly from: S;
  /** Its numbers are indices into `operations`. */
  readonly counterexample: Counterexample<S>;
}

export interface WatchSize {
  readonly configurations: number;
  /** Returns that may have to be looked at again. */
  readonly returns: number;
  readonly operations: number;
  readonly states: number;
  readonly classes: number;
}

/** Begins to watch a history of `model`. */
export function watch<S, I, O>(model: Model<S, I, O>, options: WatchOptions = {}): Watcher<S, I, O> {
  const limits = { configurations: options.configurations ?? 100_000, window: options.window ?? 10_000 };
  /** `undefined`: given up. */
  const parts = new Map<string | undefined, Part<S, I, O> | undefined>();
  const given = new Map<string | undefined, string>();
  const open = new Map<Operation['process'], Open<O> | undefined>();
  let waiting: (() => void)[] = [];
  let calls = 0;
  let events = 0;
  let now = Number.NEGATIVE_INFINITY;
  let configurations = 0;
  let convicted: WatchInvalid<S, I, O> | undefined;
  const spend = (some: number): void => {
    configurations += some;
  };

  return {
    call(process, input, time) {
      advance(time);
      open.get(process)?.lose();
      const key = model.partition?.(input);
      if (!parts.has(key)) parts.set(key, makePart(model, key, limits, spend));
      const part = parts.get(key);
      const index = calls++;
      open.set(process, part && !convicted ? begin(part, index, process, input) : undefined);
      return convicted;
    },
    return(process, output, time) {
      advance(time);
      const one = take(process, 'returns');
      const [at, position] = [now, events];
      if (time === undefined) one?.return(output, at, position);
      else waiting.push(() => one?.return(output, at, position));
      return convicted;
    },
    lose(process, time) {
      advance(time);
      take(process, 'is lost')?.lose();
      return convicted;
    },
    conclude() {
      settle();
      if (convicted) return convicted;
      const [first] = given;
      if (first === undefined) return { verdict: 'valid', configurations };
      const where = first[0] === undefined ? '' : `, in ${given.size} of ${parts.size} partitions`;
      return { verdict: 'unknown', reason: `${first[1]}${where}`, configurations };
    },
    size() {
      const sum = { configurations: 0, returns: 0, operations: 0, states: 0, classes: 0 };
      for (const part of parts.values()) {
        const its = part?.size();
        if (its === undefined) continue;
        for (const name of Object.keys(sum) as (keyof typeof sum)[]) sum[name] += its[name];
      }
      return sum;
    },
  };

  function advance(time: number | undefined): void {
    events++;
    const next = time ?? events;
    if (!(next >= now)) throw new TypeError(`event ${events}: its time is ${next}, after one of ${now}`);
    if (next > now) settle();
    now = next;
  }

  /** What returned at a time is taken up when nothing more can be called at that time. */
  function settle(): void {
    const due = waiting;
    waiting = [];
    for (const one of due) one();
  }

  function take(process: Operation['process'], what: string): Open<O> | undefined {
    const one = open.get(process);
    if (!open.delete(process)) throw new TypeError(`event ${events}: process ${process} ${what} without a call`);
    return one;
  }

  function begin(part: Part<S, I, O>, stuck: number, process: Operation['process'], input: I): Open<O> {
    const handle = part.call(stuck, process, input, now);
    const matters = (): boolean => !given.has(part.key) && convicted === undefined;
    return {
      lose: () => matters() && handle.lose(),
      return(output, time, position) {
        const outcome = !matters() || handle.return(output, time);
        if (typeof outcome === 'string') {
          given.set(part.key, outcome);
          parts.set(part.key, undefined);
        } else if (!outcome) {
          const name = `${operationText(model, { input, output })} by process ${process}`;
          convicted = convict(model, part, name, { stuck, events: position, configurations });
        }
      },
    };
  }
}

/** An operation under way, in a partition that was still watched at its call. */
interface Open<O> {
  return(output: O | undefined, time: number, events: number): void;
  lose(): void;
}

type Counts = Record<'stuck' | 'events' | 'configurations', number>;

function convict<S, I, O>(model: Model<S, I, O>, part: Part<S, I, O>, name: string, at: Counts): WatchInvalid<S, I, O> {
  const states = part.states();
  const among = states.slice(0, 32).map((state) => stateText(model, state));
  const where = part.key === undefined ? '' : ` of ${JSON.stringify(part.key)}`;
  let evidence: WatchEvidence<S, I, O> | undefined | 'not yet' = 'not yet';
  return {
    verdict: 'invalid',
    partition: part.key,
    ...at,
    states,
    message: `${name} cannot be explained: the state${where} before could be ${describeAny(among)}`,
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
  const result = checkOperations(from === model.init ? model : beginningWith(model, from), operations);
  if (result.verdict !== 'invalid') return undefined;
  const indices = kept.records.map(({ index }) => index);
  return { operations, indices, from, counterexample: result.counterexample };
}

/** What a model says of whole histories may hold from its own beginning only. */
function beginningWith<S, I, O>(model: Model<S, I, O>, init: S): Model<S, I, O> {
  const { restrict: _, pin: __, decide: ___, ...rest } = model;
  return { ...rest, init };
}
