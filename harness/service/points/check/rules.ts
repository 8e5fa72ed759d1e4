/** The rules that say how a try differs from the runs of one baseline. They are pure functions. */

import { memoized } from '../../../core/util/memoized.ts';
import type { Execution, Fact, Profile, Stage } from '../model.ts';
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
export const hasStage = ({ snapshots }: Execution, wanted: Stage): boolean =>
  snapshots.some(({ stage }) => stage === wanted);
export const atAnyStage = (fact: Fact): string => keyOf({ ...fact, stage: 'at once' });

/** The fact's value in each run that came as far as its stage. */
export const valuesIn = (runs: readonly Execution[], fact: Fact): readonly string[] =>
  runs.filter((run) => hasStage(run, fact.stage)).map((run) => factsOf(run).get(keyOf(fact))?.value ?? '');

const factsIn = (runs: readonly Execution[]): readonly Fact[] => [
  ...new Map(runs.flatMap((run) => [...factsOf(run)])).values(),
];

export const varyingIn = (runs: readonly Execution[]): readonly Fact[] =>
  factsIn(runs).filter((fact) => new Set(valuesIn(runs, fact)).size > 1);

/** What is the same in every run of the baseline must be the same in the try. */
const sameFacts: Rule = (tried, runs, profile) => {
  /** A random text, such as the prefix of a token, sometimes has only digits. */
  function isRandomText(fact: Fact): boolean {
    const added = valuesIn(runs, { ...fact, aspect: 'added' });
    return fact.aspect === 'sum' && new Set(added).size === added.length && added.every((text) => /[a-z]/i.test(text));
  }
  /** This saves a second run. A number that was updated is never taken on trust, nor is a count or a missing value. */
  function isKnownToVary(fact: Fact): boolean {
    const isInserted = fact.aspect === 'sum' && !valuesIn(runs, { ...fact, aspect: 'removed' }).some(Boolean);
    const varies = tried.operations.some(({ action }) => profile.varying.get(action)?.has(atAnyStage(fact)));
    return varies && (isInserted || fact.aspect === 'added' || fact.aspect === 'removed');
  }
  return factsIn([tried, ...runs]).flatMap((fact) => {
    const [[value], [expected, ...others]] = [valuesIn([tried], fact), valuesIn(runs, fact)];
    if (value === undefined || expected === undefined || value === expected || isIgnored(fact, profile)) return [];
    if (others.some((other) => other !== expected)) return [];
    const isChance =
      others.length === 0
        ? value !== '' && expected !== '' && isKnownToVary(fact)
        : expected === '' && (hasGeneratedKey(fact, runs) || isRandomText(fact));
    return isChance ? [] : { ...fact, value, expected };
  });
};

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
      .filter((run) => hasStage(run, fact.stage))
      .map((run) => childrenIn(run).get(paths[depth - 1]));
    const runsWith = (one: string): number => siblings.filter((own) => own?.has(one)).length;
    function hasOwnKey(own: Iterable<string> = []): boolean {
      for (const one of own) if (runsWith(one) === 1) return true;
      return false;
    }
    return depth > 0 && runsWith(path) === 0 && siblings.every(hasOwnKey);
  });
}
