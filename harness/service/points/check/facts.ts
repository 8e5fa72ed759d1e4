/**
 * Reduces what a request changed to facts that can be compared between runs with different names: for each column or field, how
 * many values there are, how their sum moved, and which values came and went. Rows and the answers of reads are treated alike.
 */

import type { Json, Operation } from '../../../core/model/types.ts';
import { groupsOf, without } from '../../../core/util/groups.ts';
import { memoized } from '../../../core/util/memoized.ts';
import { answerOf } from '../../actions/answers.ts';
import type { Change } from '../../changes/source.ts';
import type { Execution, Fact, Snapshot, Stage } from '../model.ts';

type Place = Pick<Fact, 'stage' | 'source' | 'subject'>;

/** Replaces what differs between runs in a text. */
type Clean = (text: string) => string;

export const keyOf = ({ stage, source, subject, path, aspect }: Fact): string =>
  JSON.stringify([stage, source, subject, path, aspect]);

const time =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-][\d:]+)?|\b[12]\d{9}(\d{3}){0,3}(\.\d+)?\b|\b\d\d:\d\d:\d\d\b/g;
/** Links contain the published port, which differs between replicas and restarts. */
const address = /\b(localhost|\d{1,3}(\.\d{1,3}){3})(:|%3A)\d+/gi;
const randomId = /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b|\b[\da-f]{24,}\b/gi;

/** The facts of a run by `keyOf`. */
export const factsOf = memoized(
  ({ keys, snapshots }: Pick<Execution, 'keys' | 'snapshots'>): ReadonlyMap<string, Fact> => {
    const clean = cleaner(keys);
    const facts = snapshots.flatMap(({ stage, stores, providers, views, answered }) => {
      const seenBy = ([before, after]: Snapshot['views'][number]): readonly Fact[] =>
        [...after].flatMap(([subject, { operation, outputs }]) => [
          answerFact(stage, operation),
          ...factsBetween({ stage, source: 'client', subject }, before.get(subject)?.outputs ?? [], outputs, clean),
        ]);
      return [
        ...factsOfChanges(stage, 'store', stores, clean),
        ...factsOfChanges(stage, 'provider', providers, clean),
        ...merged(views.map(seenBy)),
        ...answered.map((operation) => answerFact(stage, operation)),
      ];
    });
    return new Map(facts.map((fact) => [keyOf(fact), fact]));
  },
);

export const factsOfRows = (stores: readonly Change[], keys: readonly string[] = []): readonly Fact[] =>
  factsOfChanges('at once', 'store', stores, cleaner(keys));

/** Which refusal it was does not count, because one that comes from a constraint may have another status. */
function answerFact(stage: Stage, { action: subject, completion }: Operation): Fact {
  const words = {
    accepted: 'succeeds',
    refused: 'is refused',
    denied: 'is refused',
    error: 'fails',
    exception: 'fails',
    unknown: 'fails',
  };
  const value = completion.type === 'ok' && completion.notes?.notFound ? 'finds nothing' : words[answerOf(completion)];
  return { stage, source: 'client', subject, path: '', aspect: 'answer', value };
}

/** @param keys the fresh names of this run. Any other that starts like them is an earlier run's. */
function cleaner(keys: readonly string[]): Clean {
  const prefix = keys[0]?.replace(/\d{6}$/, '') ?? '\0';
  const names = new Map(keys.map((key, index) => [key.toLowerCase(), index === 0 ? '<name>' : '<other name>']));
  const name = new RegExp(`${prefix.replace(/[^\w]/g, '\\$&')}\\d{6}`, 'gi');
  return (text) =>
    text
      .replace(name, (found) => names.get(found.toLowerCase()) ?? '<earlier>')
      .replace(address, '<address>')
      .replace(randomId, '<id>')
      .replace(time, '<time>');
}

/** A sum of IDs depends on which numbers a rollback has used up. */
const isId = (path: string): boolean =>
  /(^|[._-])(id|ID|pk|seq|number|offset)s?(\[\])?$|[a-z](Id|ID)s?(\[\])?$/.test(path);
/** A hold or a restart changes such a number without any harm. */
const isTiming = (path: string): boolean =>
  /(^|[._-])(age|ttl|took|ms|at)$|[a-z](Ms|At)$/.test(path) ||
  /(expir|elapsed|duration|time|latency)[^.]*$/i.test(path);

type Field = { count: number; sum: number; readonly values: string[] };

function fieldsOf(items: readonly Json[], clean: Clean): ReadonlyMap<string, Field> {
  const fields = new Map<string, Field>();
  const fieldAt = (path: string): Field =>
    fields.get(path) ?? (fields.set(path, { count: 0, sum: 0, values: [] }).get(path) as Field);
  function visit(value: Json, path: string): void {
    if (Array.isArray(value)) {
      fieldAt(path).count += value.length;
      for (const item of value) visit(item, `${path}[]`);
    } else if (typeof value === 'object' && value !== null) {
      for (const [key, item] of Object.entries(value)) visit(item, `${path}.${clean(key).replace(/\d+/g, '#')}`);
    } else {
      const text = clean(String(value));
      // With leading zeros it is a code, such as a path in a tree.
      const isNumber = /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text);
      if (isNumber && isTiming(path)) return;
      fieldAt(path).values.push(text);
      if (isNumber && !isId(path)) fieldAt(path).sum += Number(text);
    }
  }
  for (const item of items) visit(item, '');
  return fields;
}

/** How the values changed. What stayed the same gives no fact. */
function factsBetween(place: Place, before: readonly Json[], after: readonly Json[], clean: Clean): Fact[] {
  const [earlier, later] = [fieldsOf(before, clean), fieldsOf(after, clean)];
  const none: Field = { count: 0, sum: 0, values: [] };
  return [...new Set([...earlier.keys(), ...later.keys()])].flatMap((path) => {
    const [from, to] = [earlier.get(path) ?? none, later.get(path) ?? none];
    const added = without(to.values, from.values);
    const aspects = [
      ['count', String(to.count - from.count || '')],
      ['sum', String(Number((to.sum - from.sum).toFixed(6)) || '')],
      // Even if a number differs in every run, two requests must not get the same.
      ['repeated', String(added.length - new Set(added).size || '')],
      ['added', listOf(added)],
      ['removed', listOf(without(from.values, to.values))],
    ] as const;
    return aspects.flatMap(([aspect, value]) => (value === '' ? [] : { ...place, path, aspect, value }));
  });
}

const listOf = (values: readonly string[]): string =>
  values
    .map((value) => value.replaceAll('\n', ' ') || '""')
    .sort()
    .join(', ');

/** Versions of a row that came and went cancel each other, and so do an insert and the delete that undoes it. */
function factsOfChanges(stage: Stage, source: Fact['source'], changes: readonly Change[], clean: Clean): Fact[] {
  return groupsOf(changes, ({ table }) => table).flatMap((all) => {
    const rowsOf = (isNew: boolean): Json[] => all.filter((change) => change.isNew === isNew).map(({ row }) => row);
    const place = { stage, source, subject: all[0].table };
    const [before, after] = [rowsOf(false), rowsOf(true)];
    const count: Fact = { ...place, path: '', aspect: 'count', value: String(after.length - before.length) };
    return [...(count.value === '0' ? [] : [count]), ...factsBetween(place, before, after, clean)];
  });
}

/** Joins the facts of several viewers. If they see different changes, the value has a line for each. */
const merged = (views: readonly (readonly Fact[])[]): Fact[] =>
  groupsOf(views.flat(), keyOf).map((same) => {
    const values = [...same.map(({ value }) => value), ...(same.length < views.length ? [''] : [])];
    return { ...same[0], value: [...new Set(values)].sort().join('\n') };
  });
