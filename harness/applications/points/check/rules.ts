/** The rules that say how a try differs from the runs of one baseline. They are pure functions. */

import { sumBy } from 'es-toolkit';
import { groupsOf, without } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import type { Checkpoint, Execution, Fact, Profile } from '../model.ts';
import { factsOf, keyOf } from './facts.ts';

export interface Difference extends Fact {
  /** The value in the baseline. Like `value`, it is empty if nothing changed. */
  readonly expected: string;
}

type Rule = (tried: Execution, runs: readonly Execution[], profile: Profile) => readonly Difference[];

export const isVisible = ({ source }: Fact): boolean => source !== 'store';
export const isRowCount = ({ source, path, aspect }: Fact): boolean =>
  source !== 'client' && path === '' && aspect === 'count';
export const isIgnored = ({ subject, path }: Fact, { ignored }: Profile): boolean =>
  ignored.has(subject) || ignored.has(subject + path);
export const hasCheckpoint = ({ snapshots }: Execution, wanted: Checkpoint): boolean =>
  snapshots.some(({ checkpoint }) => checkpoint === wanted);
export const atAnyCheckpoint = (fact: Fact): string => keyOf({ ...fact, checkpoint: 'at once' });

/** The fact's value in each run that came as far as its checkpoint. */
export const valuesIn = (runs: readonly Execution[], fact: Fact): readonly string[] =>
  runs.filter((run) => hasCheckpoint(run, fact.checkpoint)).map((run) => factsOf(run).get(keyOf(fact))?.value ?? '');

const factsIn = (runs: readonly Execution[]): readonly Fact[] => [
  ...new Map(runs.flatMap((run) => [...factsOf(run)])).values(),
];

export const varyingIn = (runs: readonly Execution[]): readonly Fact[] =>
  factsIn(runs).filter((fact) => new Set(valuesIn(runs, fact)).size > 1);

/** Of these varying facts, the stored numbers that each run changed by another amount, as interest does. A lost update would not show. */
export function unevenIn(varying: readonly Fact[]): readonly string[] {
  const updated = new Set(
    varying.filter(({ aspect, value }) => aspect === 'removed' && /^[-\d., ]+$/.test(value)).map(keyOf),
  );
  return varying
    .filter((fact) => fact.aspect === 'sum' && !isVisible(fact) && updated.has(keyOf({ ...fact, aspect: 'removed' })))
    .map(({ subject, path }) => subject + path);
}

/** What is the same in every run of the baseline must be the same in the try. */
const sameFacts: Rule = (tried, runs, profile) => {
  /** A random text, such as the prefix of a token, sometimes has only digits. */
  function isRandomText(fact: Fact): boolean {
    const added = valuesIn(runs, { ...fact, aspect: 'added' });
    return fact.aspect === 'sum' && new Set(added).size === added.length && added.every((text) => /[a-z]/i.test(text));
  }
  /** This saves a second run. A number that was updated is never taken on trust, nor is a count or a missing value. */
  function isKnownToVary(fact: Fact): boolean {
    const hasNumber = (aspect: Fact['aspect']): boolean =>
      /\d/.test(valuesIn([tried, ...runs], { ...fact, aspect }).join());
    const isPlainSum = fact.aspect === 'sum' && !(hasNumber('added') && hasNumber('removed'));
    const varies = tried.operations.some(({ action }) => profile.varying.get(action)?.has(atAnyCheckpoint(fact)));
    return varies && (isPlainSum || ['added', 'removed', 'which'].includes(fact.aspect));
  }
  return factsIn([tried, ...runs]).flatMap((fact) => {
    const [[value], [expected, ...others]] = [valuesIn([tried], fact), valuesIn(runs, fact)];
    if (value === undefined || expected === undefined || value === expected || isIgnored(fact, profile)) return [];
    if (others.some((other) => other !== expected)) return [];
    // A time from the clock may move by a round number in one run, and not in another.
    if (fact.aspect === 'shift' && `${value}\n${expected}`.split('\n').includes('')) return [];
    const isChance =
      others.length === 0
        ? value !== '' && expected !== '' && isKnownToVary(fact)
        : expected === '' && (hasGeneratedKey(fact, runs) || isRandomText(fact));
    const difference = { ...fact, value, expected };
    return isChance || isGap(difference, tried, runs, profile) || isSkippedNumber(difference, tried, runs)
      ? []
      : difference;
  });
};

/**
 * A rollback uses up an ID, so "the newest ID" rises by more than usual. A field is such an ID if, in every run, it got the highest
 * value of one column of the new rows. That column has a sequence, or else it counts the rows one by one.
 */
function isGap(difference: Difference, tried: Execution, runs: readonly Execution[], { sequences }: Profile): boolean {
  const { aspect, checkpoint, value, expected } = difference;
  if (aspect !== 'sum' && aspect !== 'each' && aspect !== 'which') return false;
  const addedTo = (fact: Fact): readonly string[] => valuesIn([tried, ...runs], { ...fact, aspect: 'added' });
  const highest = addedTo(difference).map(highestOf);
  return (columnsByHighest(tried).get(`${checkpoint} ${highest[0]}`) ?? []).some((column) => {
    const [size, ...usual] = addedTo(column).map((values) => new Set(values.split(', ')).size);
    const isInserted = !valuesIn([tried, ...runs], { ...column, aspect: 'removed' }).some(Boolean);
    const isCounted =
      isInserted && Number(expected) === size && Number(value) > size && new Set(highest).size === highest.length;
    const isCopy = addedTo(column).every((values, index) => highestOf(values) === highest[index]);
    return (
      isCopy && usual.every((other) => other === size) && (isCounted || sequences.has(column.subject + column.path))
    );
  });
}

/**
 * An application may draw IDs from a counter in a table. After a rewind they are the same in every run, unless a failed request has
 * used one up. New values are such IDs if they differ only in numbers that a counter has passed, and that counter rose too much.
 */
function isSkippedNumber(difference: Difference, tried: Execution, runs: readonly Execution[]): boolean {
  const { aspect, checkpoint } = difference;
  if (!tried.isRewound || (aspect !== 'sum' && aspect !== 'added')) return false;
  /** In the try, and in the baseline. */
  const both = (fact: Fact, wanted: Fact['aspect']): readonly string[] =>
    valuesIn([tried, ...runs], { ...fact, aspect: wanted }).slice(0, 2);
  const numbersIn = (text: string): readonly string[] => text.match(/\d+/g) ?? [];
  const [got = '', usual = ''] = both(difference, 'added');
  const isUpdate = /\d/.test(both(difference, 'removed').join());
  if (isUpdate || got.replace(/\d+/g, '0') !== usual.replace(/\d+/g, '0')) return false;

  const stored = factsIn([tried]).filter((fact) => fact.source === 'store' && fact.checkpoint === checkpoint);
  const newRows = sumBy(stored.filter(isRowCount), ({ value }) => Math.max(0, Number(value)));
  /** A counter has the last ID or the next one. An amount of money rises by more than there are rows. */
  function hasPassed(counter: Fact, number: number): boolean {
    const [rise = 0, usualRise = 0] = both(counter, 'sum').map(Number);
    const starts = numbersIn(both(counter, 'removed')[0] ?? '').map(Number);
    const hasSkipped = usualRise > 0 && usualRise <= newRows && rise > usualRise;
    return hasSkipped && starts.some((start) => number >= start && number <= start + rise);
  }
  const counters = stored.filter((fact) => fact.aspect === 'sum');
  const differing = [...without(numbersIn(got), numbersIn(usual)), ...without(numbersIn(usual), numbersIn(got))];
  return differing.length > 0 && differing.every((number) => counters.some((one) => hasPassed(one, Number(number))));
}

const highestOf = (values: string): number =>
  values.split(/, |\n/).reduce((most, one) => Math.max(most, Number(one)), 0);

const columnsByHighest = memoized((run: Execution): ReadonlyMap<string, readonly Fact[]> => {
  const labelOf = ({ checkpoint, value }: Fact): string => `${checkpoint} ${highestOf(value)}`;
  const columns = factsIn([run]).filter(
    (fact) => fact.source === 'store' && fact.aspect === 'added' && highestOf(fact.value) > 0,
  );
  return new Map(groupsOf(columns, labelOf).map((same) => [labelOf(same[0]), same]));
});

const rules: readonly Rule[] = [sameFacts];

export const differencesOf: Rule = (...given) => rules.flatMap((rule) => rule(...given));

/** `users`, `users.acl` and `users.acl.k7` for the last of them. */
const prefixesOf = ({ subject, path }: Fact): readonly string[] =>
  path.split('.').map((_, depth, keys) => subject + keys.slice(0, depth + 1).join('.'));

/** The paths that a run has directly below each path. */
const childrenIn = memoized((run: Execution): ReadonlyMap<string | undefined, ReadonlySet<string>> => {
  const children = new Map<string | undefined, Set<string>>();
  for (const paths of [...factsOf(run).values()].map(prefixesOf)) {
    for (const [depth, path] of paths.entries())
      children.set(paths[depth - 1], (children.get(paths[depth - 1]) ?? new Set<string>()).add(path));
  }
  return children;
});

/**
 * Whether the path goes through a map whose keys are IDs, such as permissions by user. No run has this key, and each has one of its
 * own in the same place.
 */
function hasGeneratedKey(fact: Fact, runs: readonly Execution[]): boolean {
  return prefixesOf(fact).some((path, depth, paths) => {
    const siblings = runs
      .filter((run) => hasCheckpoint(run, fact.checkpoint))
      .map((run) => childrenIn(run).get(paths[depth - 1]));
    const runsWith = (one: string): number => siblings.filter((own) => own?.has(one)).length;
    function hasOwnKey(own: Iterable<string> = []): boolean {
      for (const one of own) if (runsWith(one) === 1) return true;
      return false;
    }
    return depth > 0 && runsWith(path) === 0 && siblings.every(hasOwnKey);
  });
}
