/**
 * Reduces what a request changed to facts that can be compared between runs with different names: for each column or field, how
 * many values there are, how their sum and each row moved, and which values came and went.
 * Rows and the answers of reads are treated alike.
 */

import type { Json, JsonPath, Operation } from '#harness/core/model/types';
import { groupsOf, without } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { answerOf } from '#harness/service/actions/answers';
import { isObject } from '#harness/service/json';
import type { Change } from '../../changes/source.ts';
import type { Origin } from '../../record/check/values.ts';
import { type Clean, cleaner, riseOf, shiftOf } from '../../record/check/values.ts';
import { versionsOf } from '../../record/check/versions.ts';
import type { Checkpoint, Execution, Fact, Snapshot } from '../model.ts';

type Place = Pick<Fact, 'checkpoint' | 'source' | 'subject'>;

export const keyOf = ({ checkpoint, source, subject, path, aspect }: Fact): string =>
  JSON.stringify([checkpoint, source, subject, path, aspect]);

/** The facts of a run by `keyOf`. */
export const factsOf = memoized((run: Execution): ReadonlyMap<string, Fact> => {
  const clean = cleaner(run);
  const facts = run.snapshots.flatMap(({ checkpoint, stores, providers, views, answered }) => {
    const seenBy = ([before, after]: Snapshot['views'][number]): readonly Fact[] =>
      [...after].flatMap(([subject, { operation, outputs }]) => [
        answerFact(checkpoint, operation),
        ...factsBetween({ checkpoint, source: 'client', subject }, before.get(subject)?.outputs ?? [], outputs, clean),
      ]);
    return [
      ...factsOfChanges(checkpoint, 'store', stores, clean),
      ...factsOfChanges(checkpoint, 'provider', providers, clean),
      ...merged(views.map(seenBy)),
      ...answered.map((operation) => answerFact(checkpoint, operation)),
    ];
  });
  return new Map(facts.map((fact) => [keyOf(fact), fact]));
});

export const factsOfRows = (stores: readonly Change[], run: Origin): readonly Fact[] =>
  factsOfChanges('at once', 'store', stores, cleaner(run));

/** Which refusal it was does not count, because one that comes from a constraint may have another status. */
function answerFact(checkpoint: Checkpoint, { action: subject, completion }: Operation): Fact {
  const words = {
    accepted: 'succeeds',
    refused: 'is refused',
    denied: 'is refused',
    error: 'fails',
    exception: 'fails',
    unknown: 'fails',
  };
  const value = completion.type === 'ok' && completion.notes?.notFound ? 'finds nothing' : words[answerOf(completion)];
  return { checkpoint, source: 'client', subject, path: '', aspect: 'answer', value };
}

/** Calls `visit` with every list and every plain value. */
function walk(value: Json, path: string, clean: Clean, visit: (path: string, value: Json) => void): void {
  if (isObject(value)) {
    for (const [key, item] of Object.entries(value)) walk(item as Json, pathTo(path, key, clean), clean, visit);
    return;
  }
  visit(path, value);
  if (Array.isArray(value)) for (const item of value) walk(item, `${path}[]`, clean, visit);
}

const pathTo = (path: string, key: string, clean: Clean): string => `${path}.${clean(key).replace(/\d+/g, '#')}`;

/** The path of a value in a row, as facts have it. */
export const pathOf = (keys: JsonPath, run: Origin): string =>
  keys.map(String).reduce((path, key) => (/^\d+$/.test(key) ? `${path}[]` : pathTo(path, key, cleaner(run))), '');

/** The fields in which the run stored a time or a generated ID, which `cleaner` replaces. */
export function replacedIn(run: Execution): ReadonlyMap<string, 'time' | 'id'> {
  const [found, clean] = [new Map<string, 'time' | 'id'>(), cleaner(run)];
  for (const { table, row } of run.snapshots.flatMap(({ stores, providers }) => [...stores, ...providers])) {
    walk(row, table, clean, (path, value) => {
      const kind = /^<(time|id)( [+-]\d+ d)?>$/.exec(clean(String(value)))?.[1];
      if (kind === 'time' || kind === 'id') found.set(path, kind);
    });
  }
  return found;
}

interface Field {
  count: number;
  shift: number;
  readonly before: string[];
  readonly after: string[];
  /** How it changed in each row that has an earlier version. */
  readonly edits: (readonly [identity: string, change: string])[];
}

/** How the values changed. What stayed the same gives no fact. */
function factsBetween(place: Place, before: readonly Json[], after: readonly Json[], clean: Clean): Fact[] {
  const fields = new Map<string, Field>();
  const fieldAt = (path: string): Field =>
    fields.get(path) ?? (fields.set(path, { count: 0, shift: 0, before: [], after: [], edits: [] }).get(path) as Field);
  const collect =
    (side: 'before' | 'after') =>
    (path: string, value: Json): void => {
      if (Array.isArray(value)) fieldAt(path).count += side === 'after' ? value.length : -value.length;
      else fieldAt(path)[side].push(clean(String(value)));
    };
  function follow(old: unknown, current: unknown, path: string, identity: string): void {
    if (old === current || old === undefined) return;
    if (Array.isArray(old) && Array.isArray(current)) {
      for (const [from, to, inner] of versionsOf(old, current)) follow(from, to, `${path}[]`, inner);
    } else if (isObject(old) && isObject(current)) {
      for (const [key, item] of Object.entries(current)) follow(old[key], item, pathTo(path, key, clean), identity);
    } else {
      const [from, to] = [clean(String(old)), clean(String(current))];
      fieldAt(path).shift += shiftOf(String(old), String(current));
      // Texts in a list of no fixed order would seem to change places.
      const change = riseOf([from], [to]).replace(/^\d/, '+$&') || (path.endsWith('[]') ? '' : `${from} → ${to}`);
      if (from !== to && change !== '') fieldAt(path).edits.push([clean(identity), change]);
    }
  }
  for (const item of before) walk(item, '', clean, collect('before'));
  for (const item of after) walk(item, '', clean, collect('after'));
  for (const [from, to, identity] of versionsOf(before, after)) follow(from, to, '', identity);
  return [...fields].flatMap(([path, field]) => {
    const [added, removed] = [without(field.after, field.before), without(field.before, field.after)];
    // A transfer leaves the sum as it was, whether it happens once or twice. With one row, the other aspects say it all.
    const edits = field.edits.length > 1 ? field.edits : [];
    const aspects = [
      ['count', String(field.count || '')],
      ['shift', String(field.shift || '')],
      ['sum', riseOf(removed, added)],
      ['which', listOf(edits.map((edit) => edit.join(' ').trim()))],
      // The identities may differ in every run.
      ['each', listOf(edits.map(([, change]) => change))],
      // Even if a number differs in every run, two requests must not get the same.
      ['repeated', String(added.length - new Set(added).size || '')],
      ['added', listOf(added)],
      ['removed', listOf(removed)],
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
function factsOfChanges(
  checkpoint: Checkpoint,
  source: Fact['source'],
  changes: readonly Change[],
  clean: Clean,
): Fact[] {
  return groupsOf(changes, ({ table }) => table).flatMap((all) => {
    const rowsOf = (isNew: boolean): Json[] => all.filter((change) => change.isNew === isNew).map(({ row }) => row);
    const place = { checkpoint, source, subject: all[0].table };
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
