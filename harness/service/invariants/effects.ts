/** Ready-made invariants that count the effects of each request: charges, shipments, emails. */
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import { seconds } from '../../core/model/define.ts';
import type { Json, JsonObject } from '../../core/model/types.ts';
import type { DurationText } from '../../core/util/duration.ts';
import { mistake, preview, requireFunction } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
import type { UserContext } from '../users/visitors.ts';
import { accountFor, isLatestPage, newEntries } from './entries.ts';
import { type Breach, common, type Invariant, ownerOf } from './invariant.ts';
import type { ActionRequest, HistorySoFar } from './past.ts';

type StepOutputs = Readonly<Record<string, JsonObject>>;

/** Options of `atMostOnce`. */
export interface AtMostOnceOptions<Input = JsonObject, Output = JsonObject, Outputs = StepOutputs> {
  /** The action that causes the effect, or a step of a flow, such as `buy.pay`. */
  readonly action: string;
  /** Lists all effects so far: one entry for each, with the key of its request. An entry that nothing explains prevents a pass. */
  read(context: UserContext): Promise<readonly (string | number | bigint)[]>;
  /**
   * The entry of a request in that list, if it is not its key: `({ output }) => output.id`. For a step, prefer the output of an
   * earlier step, which is also known if this one was refused or got no answer: `({ outputs }) => outputs.cart.id`.
   */
  id?(request: {
    readonly key: string;
    readonly input: Input;
    readonly output: Output;
    readonly outputs: Outputs;
  }): unknown;
  /** The pause between reads during the load. Default: 1 s. */
  readonly every?: DurationText;
  /** How long to watch for a duplicate after the faults. Allow for your longest retry or redelivery delay. Default: 60 s. */
  readonly within?: DurationText;
}

/** Options of `exactlyOnce` and `atLeastOnce`. */
export interface ExactlyOnceOptions<Input = JsonObject, Output = JsonObject, Outputs = StepOutputs>
  extends AtMostOnceOptions<Input, Output, Outputs> {
  /** The deadline, from the first read after the faults. Allow for your longest retry or redelivery delay. Default: 60 s. */
  readonly within?: DurationText;
}

/**
 * No request takes effect twice, however often it is sent.
 *
 * @example
 * atMostOnce('charged', { action: 'order', read: ({ get }) => get<string[]>('/charges') });
 */
export function atMostOnce<Input = JsonObject, Output = JsonObject, Outputs = StepOutputs>(
  name: string,
  options: AtMostOnceOptions<Input, Output, Outputs>,
): Invariant {
  const { invariant, tally } = counting(name, options, false);
  return { ...invariant, always: (...read) => duplicates(name, tally(...read)) };
}

/**
 * Every accepted request takes effect exactly once by the deadline. A rejected request has no effect, and one with an unknown
 * outcome has at most one.
 *
 * @example
 * exactlyOnce('shipped', { action: 'order', read: ({ get }) => get<string[]>('/shipments'), within: '30s' });
 */
export function exactlyOnce<Input = JsonObject, Output = JsonObject, Outputs = StepOutputs>(
  name: string,
  options: ExactlyOnceOptions<Input, Output, Outputs>,
): Invariant {
  const { invariant, tally } = counting(name, options, true);
  return {
    ...invariant,
    always(...read) {
      const counts = tally(...read);
      return [...duplicates(name, counts), ...rejectedButApplied(name, counts)];
    },
    eventually: (...read) => missing(name, tally(...read)),
  };
}

/**
 * Every accepted request takes effect by the deadline, once or more often. A rejected request has no effect.
 *
 * @example
 * atLeastOnce('mailed', { action: 'order', read: ({ get }) => get<string[]>('/mails'), within: '30s' });
 */
export function atLeastOnce<Input = JsonObject, Output = JsonObject, Outputs = StepOutputs>(
  name: string,
  options: ExactlyOnceOptions<Input, Output, Outputs>,
): Invariant {
  const { invariant, tally } = counting(name, options, true);
  // The account looks for duplicates among the entries that no request explains.
  const { account: _, ...allowingRepeats } = invariant;
  return {
    ...allowingRepeats,
    always: (...read) => rejectedButApplied(name, tally(...read)),
    eventually: (...read) => missing(name, tally(...read)),
  };
}

/** The requests that stand for one entry, and how often the read listed it. With the default `id`, that is one request. */
interface Count {
  readonly entry: string;
  readonly requests: readonly ActionRequest[];
  readonly effects: number;
}

function counting<Input, Output, Outputs>(
  name: string,
  options: AtMostOnceOptions<Input, Output, Outputs>,
  isExact: boolean,
) {
  const base = common(name, options, ['action', 'id', 'every', 'within'], true);
  const { action, id, every } = options;
  if (typeof action !== 'string') {
    throw mistake(`${ownerOf(name)} needs the name of an action as \`action\`.`, "For example: action: 'order'.");
  }
  if (id !== undefined) requireFunction(ownerOf(name), 'id', id, '({ output }) => output.id');

  /** A request has several entries if its repeats got different IDs, and none if its ID is in a response that never came. */
  const entriesOf = ({ key, input, outputs, outcome, operations }: ActionRequest): readonly string[] => {
    if (id === undefined) return [key];
    const responses = operations.flatMap(({ completion }) => (completion.type === 'ok' ? [completion.output] : []));
    const entries = (outcome === 'accepted' ? responses : [null]).flatMap((output) => {
      let problem: string;
      try {
        const entry = id({ key, input: input as Input, output: output as Output, outputs: outputs as Outputs });
        // A template makes text even of a missing ID.
        if (outcome !== 'accepted' && /\b(undefined|null)\b/.test(String(entry))) return [];
        if (isEntry(entry)) return [String(entry)];
        problem = `returned ${preview(entry)}`;
      } catch (error) {
        problem = `threw ${describeThrown(error)}`;
      }
      if (outcome !== 'accepted') return [];
      const earlier = Object.keys(outputs).length > 0 ? ` and the earlier outputs ${preview(outputs)}` : '';
      const message = `The \`id\` of the invariant \`${name}\` ${problem} for the response ${preview(output)}${earlier}.`;
      throw mistake(
        message,
        'Return a string, a BigInt or a number below 2^53. If that response is a refusal, call `reject` in the action.',
      );
    });
    return [...new Set(entries)];
  };

  const tally = (value: Json, history: HistorySoFar, initial: Json): readonly Count[] => {
    const listed = newEntries(value, initial);
    const owners = new Map<string, ActionRequest[]>();
    for (const request of history.requests(action)) {
      for (const entry of entriesOf(request)) owners.set(entry, [...(owners.get(entry) ?? []), request]);
    }
    return [...owners].map(([entry, requests]) => ({ entry, requests, effects: listed.get(entry) ?? 0 }));
  };

  const invariant: Invariant = {
    ...base,
    actions: [action],
    ...(every === undefined && { every: seconds(1) }),
    expects: 'a list of strings, BigInts or numbers below 2^53',
    accepts: (value) => Array.isArray(value) && value.every(isEntry),
    account: (...run) => accountFor({ name, action, isExact, hasOwnIds: id !== undefined, entriesOf }, ...run),
    untested(values, history) {
      if (isLatestPage(values)) return '`read` returns only the latest entries: read all pages of the list';
      const all = values.flatMap((value) =>
        [...newEntries(value, values[0] ?? null)].flatMap(([entry, count]) => (count > 0 ? [entry] : [])),
      );
      const counts = tally([...new Set(all)], history, []);
      if (counts.some(({ effects }) => effects > 0)) return undefined;
      const accepted = counts.find(({ requests }) => requests.some(isAccepted));
      if (accepted === undefined) return `no \`${action}\` was accepted`;
      if (all.length === 0) return isExact ? undefined : '`read` never returned a new entry';
      return `\`read\` returned entries such as ${preview(all.at(-1))}, but none of a request, such as ${preview(accepted.entry)}: change \`read\` or \`id\``;
    },
  };
  return { invariant, tally };
}

const isEntry = (value: unknown): boolean =>
  typeof value === 'number' ? Math.abs(value) <= Number.MAX_SAFE_INTEGER : ['string', 'bigint'].includes(typeof value);
const isAccepted = ({ outcome }: ActionRequest): boolean => outcome === 'accepted';
const times = (count: number): string => (count === 1 ? 'once' : `${formatCount(count)} times`);

function breach(name: string, { entry, requests }: Count, explain: (subject: string) => string): Breach {
  const keys = requests.map(({ key }) => key).join(', ');
  const because = explain(keys === entry ? entry : `${keys} (${entry})`);
  return { name, because, subject: entry, operations: requests.flatMap(({ operations }) => operations) };
}

function duplicates(name: string, counts: readonly Count[]): readonly Breach[] {
  const repeated = counts.flatMap((count) => {
    // Each request that may have been applied accounts for one effect. One effect of a rejected request is no duplicate.
    const limit = Math.max(1, count.requests.filter(({ outcome }) => outcome !== 'rejected').length);
    const explain = (subject: string): string =>
      `Duplicate effect: ${subject} is in \`${name}\` ${times(count.effects)} (limit: ${times(limit)})`;
    return count.effects > limit ? [breach('duplicate-effect', count, explain)] : [];
  });
  const entries = new Map<ActionRequest, string[]>();
  for (const { entry, requests, effects } of counts) {
    for (const request of effects > 0 ? requests : []) entries.set(request, [...(entries.get(request) ?? []), entry]);
  }
  const split = [...entries]
    .filter(([, ids]) => ids.length > 1)
    .map(([{ key }, ids]) => ({
      name: 'duplicate-effect',
      because: `Duplicate effect: ${key} is in \`${name}\` as ${ids.join(' and as ')} (limit: once)`,
      key,
      subject: key,
    }));
  return [...repeated, ...split];
}

const rejectedButApplied = (name: string, counts: readonly Count[]): readonly Breach[] =>
  counts
    .filter(({ requests, effects }) => effects > 0 && requests.every(({ outcome }) => outcome === 'rejected'))
    .map((count) =>
      breach(
        'rejected-but-applied',
        count,
        (subject) => `Rejected but applied: ${subject} was rejected, but is in \`${name}\``,
      ),
    );

const missing = (name: string, counts: readonly Count[]): readonly Breach[] =>
  counts.flatMap((count) => {
    const accepted = count.requests.filter(isAccepted);
    if (count.effects >= accepted.length) return [];
    const at = accepted.at(-1)?.operations.find(({ completion }) => completion.type === 'ok')?.returnedAt ?? 0;
    const shared = `in \`${name}\` only ${times(count.effects)} for ${formatCount(accepted.length)} requests with the same ID`;
    const found = count.effects === 0 ? `not in \`${name}\`` : shared;
    return breach(
      'lost-effect',
      count,
      (subject) => `Lost effect: ${subject} was accepted at ${formatDuration(at)} and was still ${found}`,
    );
  });
