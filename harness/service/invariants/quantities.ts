/** Ready-made invariants about numbers: money, stock, seats. */

import type { Json, JsonObject, Operation } from '../../core/model/types.ts';
import type { DurationText } from '../../core/util/duration.ts';
import { isObject } from '../json.ts';
import { mistake, preview, requireFunction } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
import type { UserContext } from '../users/visitors.ts';
import { abs, type Decimal, decimalOf, formatDecimal, isAmount, isRounded } from './decimal.ts';
import { type Breach, common, type Invariant, ownerOf } from './invariant.ts';
import type { ActionRequest, HistorySoFar } from './past.ts';

/** A number, a BigInt, or a decimal as text, such as `'10.50'`. */
type Amount = number | bigint | string;

/** An amount, or amounts by name, such as the balance of each account. */
type Quantities = Amount | Readonly<Record<string, Amount>>;

/** Options of `conserved`. */
export interface ConservedOptions<Input = JsonObject> {
  /** Reads the total or its parts, from one consistent snapshot. */
  read(context: UserContext): Promise<Quantities>;
  /** The total at the start. Default: the first read, before any action. */
  readonly total?: Amount;
  /**
   * The actions that change the total, each with its amount: `{ deposit: ({ input }) => input.amount }`. The change must be visible
   * when the action returns or, after HTTP 202, by the deadline.
   */
  readonly change?: Readonly<
    Record<
      string,
      (request: {
        readonly key: string;
        readonly input: Input;
        readonly outputs: Readonly<Record<string, JsonObject>>;
      }) => unknown
    >
  >;
  /** The pause between reads during the load. Default: 250 ms. */
  readonly every?: DurationText;
  /** The deadline for late changes, and how long to watch for them after the faults. Default: 60 s. */
  readonly within?: DurationText;
}

/** Options of `withinBounds`. At least one bound is required. */
export interface WithinBoundsOptions {
  /** Reads a number, or numbers by name. A violation points to the requests whose input contains that name. */
  read(context: UserContext): Promise<Quantities>;
  /** The lowest value allowed. */
  readonly min?: Amount;
  /** The highest value allowed. */
  readonly max?: Amount;
  /** The pause between reads during the load. Default: 250 ms. */
  readonly every?: DurationText;
  /** How long to watch for late changes after the faults. Default: 60 s. */
  readonly within?: DurationText;
}

/** The number of operations that a violation points to. */
const maxProof = 20;

const numbers = {
  expects: 'a number or an object of numbers',
  accepts: (value: Json): boolean => (isObject(value) ? Object.values(value) : [value]).every(isAmount),
  untested: (values: readonly Json[]): string | undefined =>
    values.every((value) => partsOf(value).length === 0) ? '`read` always returned an empty object' : undefined,
};

const partsOf = (value: unknown): readonly (readonly [name: string | undefined, amount: unknown])[] =>
  isObject(value) ? Object.entries(value) : [[undefined, value]];

const amountsOf = (value: unknown): readonly unknown[] => partsOf(value).map(([, amount]) => amount);
const sum = (amounts: readonly Decimal[]): Decimal => amounts.reduce((total, amount) => total + amount, 0n);

/** Amounts are compared exactly, unless floating-point arithmetic has rounded one. That error grows with the parts, not their sum. */
const toleranceFor = (amounts: readonly unknown[]): Decimal =>
  amounts.some(isRounded) ? decimalOf(1e-9) + sum(amounts.map(decimalOf).map(abs)) / 10n ** 13n : 0n;

const isDeferred = ({ operations }: ActionRequest): boolean =>
  operations.some(({ completion }) => completion.notes?.deferred);

/**
 * A total stays the same, apart from the actions in `change`. A request with an unknown outcome may or may not count.
 *
 * @example
 * conserved('money', { read: ({ get }) => get<Record<string, number>>('/balances') });
 */
export function conserved<Input = JsonObject>(name: string, options: ConservedOptions<Input>): Invariant {
  const base = common(name, options, ['total', 'change', 'every', 'within'], true);
  const { total, change = {} } = options;
  requireNumber(name, 'total', total);
  for (const [action, amountOf] of Object.entries(change)) {
    requireFunction(ownerOf(name), `change.${action}`, amountOf, '({ input }) => input.amount');
  }
  const amountOf = ({ action, key, input, outputs }: ActionRequest): unknown => {
    let amount: unknown;
    try {
      amount = change[action]?.({ key, input: input as Input, outputs: outputs as Record<string, JsonObject> });
    } catch (error) {
      throw mistake(
        `\`change.${action}\` of the invariant \`${name}\` threw ${describeThrown(error)}.`,
        'Fix the function.',
      );
    }
    if (isAmount(amount)) return amount;
    throw mistake(
      `\`change.${action}\` of the invariant \`${name}\` returned ${preview(amount)} for ${preview(input)}.`,
      'Return a number.',
    );
  };
  const rule =
    (isAtEnd: boolean): NonNullable<Invariant['always']> =>
    (value, history, initial) => {
      const requests = Object.keys(change).flatMap((action) => history.requests(action));
      // Without deferred changes, `always` has said it all.
      if (isAtEnd && !requests.some(isDeferred)) return [];
      const isCertain = (request: ActionRequest): boolean =>
        request.outcome === 'accepted' && (isAtEnd || !isDeferred(request));
      const certain = [...amountsOf(total ?? initial), ...requests.filter(isCertain).map(amountOf)];
      const possible = requests
        .filter((request) => request.outcome !== 'rejected' && !isCertain(request))
        .map(amountOf);
      const [start, changes] = [sum(certain.map(decimalOf)), possible.map(decimalOf)];
      const min = start + sum(changes.filter((amount) => amount < 0n));
      const max = start + sum(changes.filter((amount) => amount > 0n));
      const actual = sum(amountsOf(value).map(decimalOf));
      const error = actual < min ? min - actual : actual - max;
      if (error <= 0n || error <= toleranceFor([...certain, ...possible, ...amountsOf(value)])) return [];
      const expected = min === max ? formatDecimal(min) : `${formatDecimal(min)} to ${formatDecimal(max)}`;
      const because = `Total not conserved: \`${name}\` was ${formatDecimal(actual)} (expected: ${expected})`;
      return [{ name: 'not-conserved', because, operations: sinceLastRead(name, history) }];
    };
  const actions = Object.keys(change);
  return { ...base, ...numbers, actions, always: rule(false), ...(actions.length > 0 && { eventually: rule(true) }) };
}

/**
 * A quantity never leaves its range.
 *
 * @example
 * withinBounds('stock', { min: 0, read: ({ get }) => get<Record<string, number>>('/stock') });
 */
export function withinBounds(name: string, options: WithinBoundsOptions): Invariant {
  const base = common(name, options, ['min', 'max', 'every', 'within'], true);
  requireNumber(name, 'min', options.min);
  requireNumber(name, 'max', options.max);
  const [min, max] = [options.min, options.max].map((bound) => (bound === undefined ? bound : decimalOf(bound)));
  const limitOf = (amount: Decimal): string | undefined => {
    if (min !== undefined && amount < min) return `minimum: ${formatDecimal(min)}`;
    return max !== undefined && amount > max ? `maximum: ${formatDecimal(max)}` : undefined;
  };
  if (min === undefined ? max === undefined : limitOf(min) !== undefined) {
    throw mistake(`${ownerOf(name)} has no valid range.`, 'Give `min`, `max`, or both with `min` at most `max`.');
  }
  return {
    ...base,
    ...numbers,
    always: (value, history) =>
      partsOf(value).flatMap(([part, given]): Breach | [] => {
        const amount = decimalOf(given);
        const limit = limitOf(amount);
        if (limit === undefined) return [];
        const mentioning = history.operations.filter(
          ({ input, completion }) => part !== undefined && completion.type !== 'fail' && mentions(input, part),
        );
        return {
          name: 'out-of-bounds',
          because: `Out of bounds: \`${name}\`${part === undefined ? '' : ` of ${part}`} was ${formatDecimal(amount)} (${limit})`,
          operations: mentioning.length > 0 ? mentioning.slice(-maxProof) : sinceLastRead(name, history),
          ...(part !== undefined && { subject: part }),
        };
      }),
  };
}

/** The previous read, which was still correct, and the requests that may have taken effect since then. */
function sinceLastRead(name: string, { operations }: HistorySoFar): readonly Operation[] {
  const previous = operations.findLast(({ action, completion }) => action === name && completion.type === 'ok');
  if (previous === undefined) return [];
  const suspects = operations.filter(
    ({ key, completion, returnedAt = Number.POSITIVE_INFINITY }) =>
      key !== undefined && completion.type !== 'fail' && returnedAt >= previous.calledAt,
  );
  // A request that was cut off halfway is the likeliest cause.
  suspects.sort((a, b) => Number(b.completion.type === 'info') - Number(a.completion.type === 'info'));
  return [previous, ...suspects.slice(0, maxProof)];
}

const mentions = (input: Json, name: string): boolean =>
  typeof input === 'object' && input !== null
    ? Object.values(input).some((part) => mentions(part, name))
    : String(input) === name;

function requireNumber(name: string, option: string, value: unknown): void {
  if (value === undefined || isAmount(value)) return;
  throw mistake(`${ownerOf(name)} has ${preview(value)} as \`${option}\`.`, 'It must be a number.');
}
