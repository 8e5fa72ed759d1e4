/** The rules that take the two answers of a race as evidence. They are pure functions. */

import { isWrite } from '#harness/core/calls/effects';
import type { Call, Json, Operation } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { answerOf, httpStatusOf } from '#harness/service/actions/answers';
import { leavesOf } from '#harness/service/json';
import { cleaner } from '../../record/check/values.ts';
import type { Execution, Fact, Profile } from '../model.ts';
import { factsOf, keyOf, pathOf } from './facts.ts';
import { type Difference, differencesOf, isRowCount, isVisible, valuesIn } from './rules.ts';

export type WrongAnswer =
  /** `cause` is a call that a store refused. */
  | { readonly name: 'server-error'; readonly operation: Operation; readonly cause: Call | undefined }
  | { readonly name: 'two-winners' }
  | { readonly name: 'duplicate-value' | 'created-twice'; readonly column: string };

interface Evidence {
  readonly tried: Execution;
  /** For each serial order of both requests, its runs. */
  readonly orders: readonly (readonly Execution[])[];
  /** From the nearest baseline. */
  readonly differences: readonly Difference[];
  readonly profile: Profile;
  /** Each success is known to use up a part of something limited. */
  readonly isCounted: boolean;
}

/** Wrong data comes before a server error, so that accepting the error hides nothing. */
export function wrongAnswerIn(evidence: Evidence): WrongAnswer | undefined {
  const { tried, orders, differences } = evidence;
  if (!hasTwoWinners(tried)) return serverError(tried, orders.flat());
  if (areStrangers(tried)) return undefined;
  const serial = orders.flat().filter(hasTwoWinners);
  if (serial.length === 0) return isOnlyForOne(evidence) ? { name: 'two-winners' } : undefined;
  const stored = differences.filter((fact) => !isVisible(fact) && fact.checkpoint === 'at once');
  const grown = stored.filter((fact) => isRowCount(fact) && Number(fact.value) > Number(fact.expected));
  return (
    duplicateValue(tried, serial, stored) ??
    createdTwice(
      tried,
      serial,
      grown.map(({ subject }) => subject),
    )
  );
}

export const hasTwoWinners = ({ accepted }: Execution): boolean => accepted.filter(Boolean).length === 2;

/** Serially, a visitor's second request has the cookie of the first. If they overlap, no server can tell that they belong together. */
export const areStrangers = ({ operations: [a, b] }: Execution): boolean =>
  a?.key === b?.key && [a, b].every((one) => one?.completion.notes?.newVisitor);

/** With these, an application says on purpose that the request met another one. */
const conflicts = [409, 412, 423, 429, 503];
/** As in "deadlock detected". */
const minErrorLength = 15;

/** The words of a store's error before its first value, which may be a secret. */
export const errorOf = ({ reply = '' }: Call): string =>
  /[A-Z]?[a-z]+( [a-z]+\b)+/.exec(reply.replace(/["'`{=].*/s, ''))?.[0] ?? '';

/** HTTP 500, or a refusal that passes on the error of a store, if no serial order has the like. */
export function serverError(tried: Execution, serial: readonly Execution[]): WrongAnswer | undefined {
  const failed = tried.calls.filter(({ isError, protocol }) => isError && protocol !== 'http');
  const quotedBy = ({ completion }: Operation): Call | undefined =>
    failed.find((call) => errorOf(call).length >= minErrorLength && JSON.stringify(completion).includes(errorOf(call)));
  const operation = tried.operations.find((one) => {
    const status = httpStatusOf(one.completion);
    const isPassedOn = answerOf(one.completion) === 'refused' && !conflicts.includes(status) && quotedBy(one);
    const isAlike = (other: Operation): boolean =>
      other.action === one.action &&
      (status === 0 ? quotedBy(other) !== undefined : httpStatusOf(other.completion) === status);
    return (status === 500 || isPassedOn) && !serial.some(({ operations }) => operations.some(isAlike));
  });
  return operation && { name: 'server-error', operation, cause: quotedBy(operation) ?? failed[0] };
}

/** If two requests delete a row or set a flag, both clients have what they asked for. So a second success needs more evidence. */
function isOnlyForOne({ tried, orders, differences, profile, isCounted }: Evidence): boolean {
  const [[first] = [], opposite = []] = orders;
  const winnerMatters =
    first !== undefined &&
    opposite.length > 1 &&
    differencesOf(first, opposite, profile).some((fact) => !isVisible(fact));
  return isCounted || differences.length > 0 || winnerMatters || isOverwritten(tried);
}

/** Whether both requests wrote the row that one of them created under the client's name. */
function isOverwritten(tried: Execution): boolean {
  const facts = [...factsOf(tried).values()].filter((fact) => fact.checkpoint === 'at once' && !isVisible(fact));
  const isCreated = (fact: Fact): boolean =>
    fact.aspect === 'added' &&
    fact.value.includes('<name>') &&
    !factsOf(tried).has(keyOf({ ...fact, aspect: 'removed' }));
  const writes = tried.calls.filter((call) => call.hasKey && isWrite(call));
  return facts.some(isCreated) && groupsOf(writes, ({ label }) => label).some((same) => same.length > 1);
}

/** Equal answers alone prove nothing: both may show the current total. The value must come from a row that ended differently. */
function duplicateValue(
  tried: Execution,
  serial: readonly Execution[],
  stored: readonly Fact[],
): WrongAnswer | undefined {
  const isAffected = (column: Fact): boolean =>
    stored.some(
      ({ subject, path }) => subject === column.subject && (path === column.path || !valuesIn([tried], column)[0]),
    );
  for (const [field, [mine, theirs]] of serial.length > 1 && stored.length > 0 ? toldIn(tried) : []) {
    if (mine !== theirs || !serial.every((run) => new Set(toldIn(run).get(field)).size === 2)) continue;
    const columns = sourcesOf(field, tried, serial).filter(isAffected);
    const column = columns.find((one) => valuesIn([tried], one)[0]) ?? columns[0];
    if (column) return { name: 'duplicate-value', column: column.subject + column.path };
  }
  return undefined;
}

/** Serially both clients are told of the same row. Now each has its own, in one of these tables. */
export function createdTwice(
  tried: Execution,
  serial: readonly Execution[],
  tables: readonly string[],
): WrongAnswer | undefined {
  for (const [field, [mine, theirs]] of tables.length > 0 ? toldIn(tried) : []) {
    if (mine === theirs || !serial.every((run) => new Set(toldIn(run).get(field)).size === 1)) continue;
    const column = sourcesOf(field, tried, serial).find(({ subject }) => tables.includes(subject));
    if (column) return { name: 'created-twice', column: column.subject + column.path };
  }
  return undefined;
}

/** By field: what each of the two clients was told, in its answer or by its reads. Times are left out. */
const toldIn = memoized((run: Execution): ReadonlyMap<string, readonly [string, string]> => {
  const clean = cleaner(run);
  const [mine = [], theirs] = [0, 1].map((client) => {
    const reads = [...(run.snapshots[0]?.views[client]?.[1].values() ?? [])].map(({ outputs }) => outputs);
    return new Map([...leavesOf([run.outputs?.[client], reads])].map(([path, leaf]) => [path.join('.'), leaf]));
  });
  const isValue = (leaf: unknown): boolean =>
    (typeof leaf === 'string' || typeof leaf === 'number') && !clean(String(leaf)).includes('<time');
  return new Map(
    [...mine]
      .filter(([field, leaf]) => isValue(leaf) && isValue(theirs?.get(field)))
      .map(([field, leaf]) => [field, [String(leaf), String(theirs?.get(field))]]),
  );
});

/** The columns in whose changed rows every run has the values of this field. `INV-0007` may be stored as 7. */
function sourcesOf(field: string, tried: Execution, serial: readonly Execution[]): readonly Fact[] {
  const [first = [], ...others] = [tried, ...serial].flatMap((run) =>
    (toldIn(run).get(field) ?? []).map((value) => {
      const forms = [value, /[1-9]\d*$/.exec(value)?.[0]];
      const pathsIn = (row: Json): readonly string[] =>
        [...leavesOf(row)].filter(([, leaf]) => forms.includes(String(leaf))).map(([path]) => pathOf(path, run));
      return (run.snapshots[0]?.stores ?? []).flatMap(({ table: subject, row }) =>
        pathsIn(row).map(
          (path): Fact => ({ checkpoint: 'at once', source: 'store', subject, path, aspect: 'added', value }),
        ),
      );
    }),
  );
  return first.filter((column) => others.every((columns) => columns.map(keyOf).includes(keyOf(column))));
}
