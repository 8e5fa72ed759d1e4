/**
 * Serializes a page's data. Operations are stored as columns, which gzip compresses to a third of the size of rows (about 130 KB
 * of base64 for 10,000 operations). The browser runs this code too, so it must not use Node APIs.
 */

import type { Outcome } from '../../harness/core/measure/series.ts';
import type { Completion, History, Json, Nanos, Operation } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import type { FindingPage, FlawPage } from '../finding-page.ts';
import type { RunPage } from '../run-page.ts';

interface Times {
  /** Differences from one call to the next. */
  readonly called: readonly Nanos[];
  /** -1 if the operation never returned. */
  readonly took: readonly Nanos[];
  /** `o`, `f` or `i` for each. */
  readonly types: string;
}

interface Columns extends Times {
  readonly index: readonly number[];
  readonly process: readonly number[];
  readonly node: readonly number[];
  readonly action: readonly number[];
  /** -1 if the operation has no key. */
  readonly key: readonly number[];
  readonly input: readonly Json[];
  /** Output or error. */
  readonly results: readonly Json[];
  /** The outputs of failed operations, by row. */
  readonly failedOutputs: readonly (readonly [number, Json])[];
  /** `m`, `f` or `-` for each. */
  readonly phases: string;
  readonly words: readonly string[];
}

type Packed<T> = Omit<T, 'history' | 'outcomes'> & {
  readonly history?: Omit<History, 'operations'> & { readonly columns: Columns };
  readonly times?: Times;
};
type PackedFlaw = Omit<FlawPage, 'buggy' | 'fixed' | 'shrunk'> & {
  readonly buggy?: Packed<RunPage>;
  readonly fixed?: Packed<RunPage>;
  readonly shrunk?: Packed<RunPage>;
};
type PackedPage = Omit<FindingPage, 'flaws'> & { readonly flaws: readonly PackedFlaw[] };

export const pack = (page: FindingPage): string =>
  JSON.stringify({
    ...page,
    flaws: page.flaws.map((flaw) => ({
      ...flaw,
      buggy: packRun(flaw.buggy),
      fixed: packRun(flaw.fixed),
      shrunk: packRun(flaw.shrunk),
    })),
  });

export function unpack(text: string): FindingPage {
  const page = JSON.parse(text) as PackedPage;
  return {
    ...page,
    flaws: page.flaws.map(({ buggy, fixed, shrunk, ...flaw }) => ({
      ...flaw,
      ...(buggy === undefined ? {} : { buggy: unpackRun(buggy) }),
      ...(fixed === undefined ? {} : { fixed: unpackRun(fixed) }),
      ...(shrunk === undefined ? {} : { shrunk: unpackRun(shrunk) }),
    })),
  };
}

function packRun(run: RunPage | undefined): Packed<RunPage> | undefined {
  if (run === undefined) return undefined;
  const { history, outcomes, ...others } = run;
  const rest = outcomes === undefined ? others : { ...others, times: toTimes(outcomes) };
  if (history === undefined) return rest;
  const { operations, ...metadata } = history;
  return { ...rest, history: { ...metadata, columns: toColumns(operations) } };
}

function unpackRun({ history, times, ...others }: Packed<RunPage>): RunPage {
  const rest = times === undefined ? others : { ...others, outcomes: fromTimes(times) };
  if (history === undefined) return rest;
  const { columns, ...metadata } = history;
  return { ...rest, history: { ...metadata, operations: fromColumns(columns) } };
}

const toTimes = (outcomes: readonly Outcome[]): Times => ({
  called: outcomes.map(({ calledAt }, position) => calledAt - (outcomes[position - 1]?.calledAt ?? 0)),
  took: outcomes.map(({ calledAt, returnedAt }) => (returnedAt === undefined ? -1 : returnedAt - calledAt)),
  types: outcomes.map(({ completion }) => completion.type.charAt(0)).join(''),
});

const endings = { o: { type: 'ok' }, f: { type: 'fail' }, i: { type: 'info' } } as const;

function fromTimes({ called, took, types }: Times): Outcome[] {
  let calledAt = 0;
  return called.map((step, position) => {
    calledAt += step;
    const duration = took[position] ?? -1;
    const completion = endings[types.charAt(position) as keyof typeof endings];
    return duration < 0 ? { calledAt, completion } : { calledAt, returnedAt: calledAt + duration, completion };
  });
}

export function toColumns(operations: readonly Operation[]): Columns {
  const words: string[] = [];
  const numbers = new Map<string, number>();
  const word = (text: string): number => {
    const known = numbers.get(text);
    if (known !== undefined) return known;
    numbers.set(text, words.length);
    return words.push(text) - 1;
  };
  const failedOutputs: [number, Json][] = [];
  for (const [position, { completion }] of operations.entries()) {
    if (completion.type === 'fail' && completion.output !== undefined)
      failedOutputs.push([position, completion.output]);
  }
  return {
    index: operations.map(({ index }, position) => index - (operations[position - 1]?.index ?? 0)),
    process: operations.map(({ process }) => process),
    node: operations.map(({ node }) => word(node)),
    action: operations.map(({ action }) => word(action)),
    key: operations.map(({ key }) => (key === undefined ? -1 : word(key))),
    input: operations.map(({ input }) => input),
    ...toTimes(operations),
    results: operations.map(({ completion }) => (completion.type === 'ok' ? completion.output : completion.error)),
    failedOutputs,
    phases: operations.map(({ phase }) => phase?.charAt(0) ?? '-').join(''),
    words,
  };
}

export function fromColumns(columns: Columns): Operation[] {
  const failed = new Map(columns.failedOutputs);
  const word = (number: number | undefined): string => columns.words[number ?? -1] ?? '';
  let index = 0;
  const times = fromTimes(columns);
  return columns.index.map((step, position) => {
    index += step;
    const key = columns.key[position] ?? -1;
    const phase = columns.phases.charAt(position);
    const { calledAt, returnedAt } = times[position] as Outcome;
    // Optional fields are assigned below. Spreading them is several times slower and delays the page load.
    const operation: { -readonly [K in keyof Operation]: Operation[K] } = {
      index,
      process: columns.process[position] ?? 0,
      node: word(columns.node[position]),
      action: word(columns.action[position]),
      input: columns.input[position] ?? null,
      calledAt,
      completion: completionOf(columns.types.charAt(position), columns.results[position] ?? null, failed.get(position)),
    };
    if (key >= 0) operation.key = word(key);
    if (returnedAt !== undefined) operation.returnedAt = returnedAt;
    if (phase !== '-') operation.phase = phase === 'm' ? 'main' : 'final';
    return operation;
  });
}

function completionOf(type: string, result: Json, output: Json | undefined): Completion {
  if (type === 'o') return { type: 'ok', output: result };
  if (type === 'i') return { type: 'info', error: String(result) };
  return { type: 'fail', error: String(result), ...defined({ output }) };
}
