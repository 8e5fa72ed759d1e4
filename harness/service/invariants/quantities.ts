/** Ready-made invariants about numbers: money, stock, seats. */
import { formatCount } from '../../core/measure/format.ts';
import type { Json, JsonObject, Operation } from '../../core/model/types.ts';
import type { DurationText } from '../../core/util/duration.ts';
import type { HttpRequests } from '../http-session.ts';
import { isObject } from '../json.ts';
import { mistake, preview, requireFunction } from '../mistakes.ts';
import { type Breach, common, type Invariant, ownerOf } from './invariant.ts';
import type { HistorySoFar } from './past.ts';

/** A number, or numbers by name, such as the balance of each account. */
type Quantities = number | Readonly<Record<string, number>>;

/** Options of `conserved`. */
export interface ConservedOptions<Input = JsonObject> {
  /** Reads the total or its parts, from one consistent snapshot. */
  read(requests: HttpRequests): Promise<Quantities>;
  /** The total at the start. Default: the first read, before any action. */
  readonly total?: number;
  /** The actions that change the total before they return, each with its amount: `{ deposit: ({ input }) => input.amount }`. */
  readonly change?: Readonly<Record<string, (request: { readonly key: string; readonly input: Input }) => unknown>>;
  /** The pause between reads during the load. Default: 250 ms. */
  readonly every?: DurationText;
}

/** Options of `withinBounds`. At least one bound is required. */
export interface WithinBoundsOptions {
  /** Reads a number, or numbers by name. A violation points to the requests whose input contains that name. */
  read(requests: HttpRequests): Promise<Quantities>;
  /** The lowest value allowed. */
  readonly min?: number;
  /** The highest value allowed. */
  readonly max?: number;
  /** The pause between reads during the load. Default: 250 ms. */
  readonly every?: DurationText;
}

/** The number of operations that a violation points to. */
const maxProof = 20;

const numbers = {
  expects: 'a number or an object of numbers',
  accepts: (value: Json): boolean => (isObject(value) ? Object.values(value) : [value]).every(Number.isFinite),
  untested: (values: readonly Json[]): string | undefined =>
    values.every((value) => partsOf(value).length === 0) ? '`read` always returned an empty object' : undefined,
};

const partsOf = (value: Json): readonly (readonly [name: string | undefined, amount: number])[] =>
  typeof value === 'number' ? [[undefined, value]] : Object.entries(value as Readonly<Record<string, number>>);

const sum = (value: Json): number => partsOf(value).reduce((total, [, amount]) => total + amount, 0);

/**
 * A total stays the same, apart from the actions in `change`. A request with an unknown outcome may or may not count.
 *
 * @example
 * conserved('money', { read: ({ get }) => get<Record<string, number>>('/balances') });
 */
export function conserved<Input = JsonObject>(name: string, options: ConservedOptions<Input>): Invariant {
  const base = common(name, options, ['total', 'change', 'every'], true);
  const { total, change = {} } = options;
  requireNumber(name, 'total', total);
  for (const [action, amountOf] of Object.entries(change)) {
    requireFunction(ownerOf(name), `change.${action}`, amountOf, '({ input }) => input.amount');
  }
  const rangeOf = (start: number, history: HistorySoFar): readonly [min: number, max: number] => {
    let [min, max] = [start, start];
    for (const [action, amountOf] of Object.entries(change)) {
      for (const { key, input, outcome } of history.requests(action)) {
        const amount = (amountOf({ key, input: input as Input }) ?? null) as number;
        requireNumber(name, `the result of change.${action}`, amount);
        if (outcome === 'accepted' || (outcome === 'unknown' && amount < 0)) min += amount;
        if (outcome === 'accepted' || (outcome === 'unknown' && amount > 0)) max += amount;
      }
    }
    return [min, max];
  };
  return {
    ...base,
    ...numbers,
    actions: Object.keys(change),
    always(value, history, initial) {
      const [min, max] = rangeOf(total ?? sum(initial), history);
      const actual = sum(value);
      // Sums of fractions depend on their order. Sums of integers are exact.
      const tolerance = [actual, min, max].every(Number.isInteger)
        ? 0
        : 1e-12 * Math.max(1e3, Math.abs(min), Math.abs(max));
      if (actual >= min - tolerance && actual <= max + tolerance) return [];
      const expected = min === max ? formatCount(min) : `${formatCount(min)} to ${formatCount(max)}`;
      const because = `Total not conserved: \`${name}\` was ${formatCount(actual)} (expected: ${expected})`;
      return [{ name: 'not-conserved', because, operations: sinceLastRead(name, history) }];
    },
  };
}

/**
 * A quantity never leaves its range.
 *
 * @example
 * withinBounds('stock', { min: 0, read: ({ get }) => get<Record<string, number>>('/stock') });
 */
export function withinBounds(name: string, options: WithinBoundsOptions): Invariant {
  const base = common(name, options, ['min', 'max', 'every'], true);
  requireNumber(name, 'min', options.min);
  requireNumber(name, 'max', options.max);
  const { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY } = options;
  if (min > max || (options.min ?? options.max) === undefined) {
    throw mistake(`${ownerOf(name)} has no valid range.`, 'Give `min`, `max`, or both with `min` at most `max`.');
  }
  return {
    ...base,
    ...numbers,
    always: (value, history) =>
      partsOf(value)
        .filter(([, amount]) => amount < min || amount > max)
        .map(([part, amount]): Breach => {
          const limit = amount < min ? `minimum: ${formatCount(min)}` : `maximum: ${formatCount(max)}`;
          const mentioning = history.operations.filter(
            ({ input, completion }) => part !== undefined && completion.type !== 'fail' && mentions(input, part),
          );
          return {
            name: 'out-of-bounds',
            because: `Out of bounds: \`${name}\`${part === undefined ? '' : ` of ${part}`} was ${formatCount(amount)} (${limit})`,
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
  if (value === undefined || Number.isFinite(value)) return;
  throw mistake(`${ownerOf(name)} has ${preview(value)} as \`${option}\`.`, 'It must be a number.');
}
