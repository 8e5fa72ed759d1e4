/**
 * Business invariants. Each one reads a value from the running system and checks it against the history. The two steps are
 * separate because a read may fail during a fault, which violates nothing.
 */
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Json, Nanos, Operation } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { type DurationText, parseDuration } from '../../core/util/duration.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { isObject } from '../json.ts';
import { mistake, preview, refuseUnknownKeys, requireFunction, suggestion } from '../mistakes.ts';
import { describeThrown, isAssertion } from '../thrown.ts';
import type { UserContext } from '../users/visitors.ts';
import type { HistorySoFar } from './past.ts';

/** One violation of an invariant, with its proof. */
export interface InvariantViolation {
  /** One sentence with the values involved. */
  readonly because: string;
  /** The key of the request that it concerns. All operations with this key become part of the proof. */
  readonly key?: string;
  /** The operations that prove it. The read is added to them. */
  readonly operations?: readonly Operation[];
}

/** `true` or an empty list if the invariant holds. Otherwise `false`, a sentence that says what is wrong, or the violations. */
export type CheckResult = boolean | string | InvariantViolation | readonly (InvariantViolation | string)[];

/** A violation with the name of its anomaly. */
export interface Breach extends InvariantViolation {
  readonly name: string;
  /** What it is about, such as an item's ID. Later reads that show the same violation are not reported again. */
  readonly subject?: Json;
}

/** @param initial the value of the first read, before any action */
type Rule = (value: Json, history: HistorySoFar, initial: Json) => readonly Breach[];

/** What a read returned. An invariant without `read` has no operation. */
export interface ReadValue {
  readonly operation: Operation | undefined;
  readonly value: Json;
}

/** What all reads of a run contained, set against all of its requests. */
export interface Account {
  readonly counts: Readonly<Record<string, number>>;
  /** The counts as a sentence. */
  readonly summary: string;
  readonly breaches: readonly Breach[];
  /** Why the run cannot pass. */
  readonly doubt: string | undefined;
}

export const defaultWithin = seconds(60);

/** A promise that the application makes. Create one with `always`, `eventually`, `sometimes` or a ready-made invariant. */
export interface Invariant {
  /** The name of its checker, and of its reads in the history. */
  readonly name: string;
  /** The actions that it refers to. */
  readonly actions: readonly string[];
  /** Reads the value. Without it, the invariant is checked once, on the whole history. */
  readonly read?: ((context: UserContext) => Promise<unknown>) | undefined;
  /** Describes the values that `read` may return. */
  readonly expects: string;
  /** Whether a value is one of them. */
  accepts(value: Json): boolean;
  /** The pause between reads during the load. */
  readonly every: Nanos;
  /** The deadline of `eventually`. */
  readonly within: Nanos;
  /** The user has set `within`, and so expects effects to come late. */
  readonly isWithinGiven?: boolean;
  /** Its `read` may get nothing but HTTP 404. */
  readonly acceptsNotFound?: boolean;
  /** Must find nothing in any read. */
  readonly always?: Rule;
  /** Must find nothing by the deadline, and in the last read. */
  readonly eventually?: Rule;
  /** Must find nothing in at least one read. */
  readonly sometimes?: Rule;
  /** Why these values prove nothing, if they do not. */
  untested?(values: readonly Json[], history: HistorySoFar): string | undefined;
  /** Accounts for the entries of all reads. */
  account?(reads: readonly ReadValue[], history: HistorySoFar, hadFault: boolean): Account;
}

/** Options of `always` and `sometimes`. */
export interface InvariantOptions<Value> {
  /** Reads a value from the API or a database. Without it, `check` runs once, at the end, on the whole history. */
  read?(context: UserContext): Promise<Value>;
  /** Decides whether the invariant holds for the value, as JSON with BigInts. It must not be async or have side effects. */
  check(value: Value, history: HistorySoFar): CheckResult;
  /** The pause between reads during the load. Default: 250 ms. */
  readonly every?: DurationText;
}

/** Options of `eventually`. */
export interface EventuallyOptions<Value> extends Required<Omit<InvariantOptions<Value>, 'every'>> {
  /** The deadline, from the first read after the faults. Allow for your longest retry or redelivery delay. Default: 60 s. */
  readonly within?: DurationText;
}

/**
 * An invariant that must hold at every read: before the load, during it, and at the end.
 *
 * @example
 * always('no overdraft', { read: ({ get }) => get<number>('/balance'), check: (balance) => balance >= 0 });
 */
export const always = <Value = null>(name: string, options: InvariantOptions<Value>): Invariant => ({
  ...common(name, options, ['check', 'every']),
  always: ruleOf(name, options),
});

/**
 * An invariant that must come to hold after the load has ended and all faults are healed. It is polled until its deadline,
 * and must still hold in the last read.
 *
 * @example
 * eventually('queue drains', { read: ({ get }) => get<number>('/backlog'), check: (backlog) => backlog === 0 });
 */
export const eventually = <Value>(name: string, options: EventuallyOptions<Value>): Invariant => ({
  ...common(name, options, ['check', 'within'], true),
  eventually: ruleOf(name, options),
});

/**
 * A situation that the run must reach at least once. If it does not, the run is inconclusive.
 *
 * @example
 * sometimes('sold out', { check: (_, history) => history.requests('order').some(({ outcome }) => outcome === 'rejected') });
 */
export const sometimes = <Value = null>(name: string, options: InvariantOptions<Value>): Invariant => ({
  ...common(name, options, ['check', 'every']),
  sometimes: ruleOf(name, options),
});

interface CommonOptions {
  readonly read?: Invariant['read'];
  readonly every?: DurationText;
  readonly within?: DurationText;
}

export const ownerOf = (name: string): string => `The invariant \`${name}\``;

/** Validates the options that all invariants share. `keys` are the accepted options besides `read`. */
export function common(name: string, options: CommonOptions, keys: readonly string[], needsRead = false): Invariant {
  if (typeof name !== 'string' || name === '') {
    throw mistake(`An invariant needs a name as its first argument, not ${preview(name)}.`, 'The options come second.');
  }
  const owner = ownerOf(name);
  refuseUnknownKeys(owner, options, ['read', ...keys]);
  const { read } = options;
  if (needsRead || read !== undefined) requireFunction(owner, 'read', read, "({ get }) => get('/state')");
  if (read === undefined && options.every !== undefined) {
    throw mistake(`${owner} has \`every\`, but no \`read\` to repeat.`, 'Add `read`, or remove `every`.');
  }
  const duration = (option: 'every' | 'within', fallback: Nanos): Nanos => {
    const given = options[option];
    const nanos = given === undefined ? fallback : parseDuration(String(given));
    if (nanos !== undefined && nanos > 0) return nanos;
    throw mistake(`${owner} has ${preview(given)} as \`${option}\`.`, "Give a duration with a unit, such as '30s'.");
  };
  const [every, within] = [duration('every', milliseconds(250)), duration('within', defaultWithin)];
  return {
    name,
    actions: [],
    read,
    expects: 'a value',
    accepts: () => true,
    every,
    within,
    isWithinGiven: options.within !== undefined,
  };
}

/** Makes `history.requests` refuse a name that is no action. It would return an empty list, for which any check holds. */
export function knowingActions(invariant: Invariant, actions: readonly string[]): Invariant {
  const guarded = (history: HistorySoFar): HistorySoFar => ({
    get operations() {
      return history.operations;
    },
    requests(action) {
      if (actions.includes(action)) return history.requests(action);
      throw unknownAction(invariant.name, action, actions);
    },
  });
  const guard = (rule: Rule | undefined): Rule | undefined =>
    rule && ((value, history, initial) => rule(value, guarded(history), initial));
  const { always, eventually, sometimes } = invariant;
  return {
    ...invariant,
    ...defined({ always: guard(always), eventually: guard(eventually), sometimes: guard(sometimes) }),
  };
}

export const unknownAction = (name: string, action: string, actions: readonly string[]): HarnessError =>
  mistake(
    `${ownerOf(name)} names the action \`${action}\`, which does not exist.`,
    suggestion(String(action), actions),
  );

function ruleOf<Value>(name: string, { check, read }: InvariantOptions<Value>): Rule {
  const owner = ownerOf(name);
  requireFunction(owner, 'check', check, '(value) => value >= 0');
  return (value, history) => {
    let result: unknown;
    try {
      result = check(structuredClone(value) as Value, history);
    } catch (error) {
      if (error instanceof HarnessError) throw error;
      result = describeThrown(error);
      if (!isAssertion(error)) {
        const message = `The \`check\` of the invariant \`${name}\` threw for ${preview(value)}: ${result}.`;
        throw mistake(message, 'Fix the function. To report a violation, return false or a sentence.');
      }
    }
    if (result === true) return [];
    const fallback = read === undefined ? 'the check returned false' : `the read returned ${preview(value)}`;
    return [result === false ? fallback : result].flat().map((item): Breach => {
      const violation = typeof item === 'string' ? { because: item } : item;
      if (!isObject(violation) || typeof violation.because !== 'string' || violation.because === '') {
        const hint =
          'Return true, false, a sentence, or a list of `{ because, key, operations }`. Do async work in `read`.';
        throw mistake(`The \`check\` of the invariant \`${name}\` returned ${preview(result)}.`, hint);
      }
      const { because, key, operations = [] } = violation as unknown as InvariantViolation;
      const text = `Invariant \`${name}\` violated: ${because.replace(/\.$/, '')}`;
      return { name: 'invariant-violated', because: text, operations, ...(key !== undefined && { key, subject: key }) };
    });
  };
}
