/** Compares what a trial showed with what the same requests do without overlap or faults, and decides whether that is harm. */
import type { Operation } from '../../core/model/types.ts';
import { type Fact, keyOf, type Stage } from './facts.ts';

/** What one run of one or two requests showed. */
export interface Observation {
  /** For each request, whether the client saw it succeed. */
  readonly accepted: readonly boolean[];
  readonly stages: readonly Stage[];
  readonly facts: readonly Fact[];
  /** The requests, and their retries. */
  readonly operations: readonly Operation[];
}

/** One way in which the requests may end, such as "`pay`, then `cancel`". */
export interface Reference {
  readonly name: string;
  /** Runs that have shown it, each with a fresh name. */
  readonly runs: Observation[];
  /** @param isThorough also runs the later steps, and the flow again */
  perform(isThorough: boolean): Promise<Observation>;
}

export interface Difference extends Fact {
  /** The value in the reference. Like `value`, it is empty if nothing changed. */
  readonly expected: string;
}

export interface Assessment {
  /** `hidden`: only a store differs. `answers`: only who was told of success. `healed`: the retry repaired it. */
  readonly kind: 'same' | 'hidden' | 'answers' | 'healed' | 'visible';
  /** The nearest reference. */
  readonly reference: Reference;
  readonly differences: readonly Difference[];
}

export const isVisible = ({ source }: Fact): boolean => source !== 'store';

export const valuesOf = ({ facts }: Observation): ReadonlyMap<string, string> =>
  new Map(facts.map((fact) => [keyOf(fact), fact.value]));

/** A fact that differs between the runs of a reference, such as an ID, says nothing. */
export function differencesFrom({ runs }: Reference, trial: Observation): Difference[] {
  const seen = valuesOf(trial);
  const known = runs.map((run) => ({ stages: run.stages, values: valuesOf(run) }));
  const facts = new Map([trial, ...runs].flatMap((run) => run.facts.map((fact) => [keyOf(fact), fact] as const)));
  /** A random text, such as the prefix of a token, sometimes has only digits. */
  function isRandomText(fact: Fact): boolean {
    const key = keyOf({ ...fact, aspect: 'added' });
    const added = known.filter(({ stages }) => stages.includes(fact.stage)).map(({ values }) => values.get(key) ?? '');
    return new Set(added).size === added.length && added.every((text) => /[a-z]/i.test(text));
  }
  const isChance = (fact: Fact): boolean =>
    hasGeneratedKey(fact, runs) || (fact.aspect === 'sum' && isRandomText(fact));
  return [...facts].flatMap(([key, fact]) => {
    const values = known.filter(({ stages }) => stages.includes(fact.stage)).map((run) => run.values.get(key) ?? '');
    const [value, expected = ''] = [seen.get(key) ?? '', values[0]];
    const isFixed = values.length > 1 && values.every((other) => other === expected);
    const differs = isFixed && trial.stages.includes(fact.stage) && value !== expected;
    return differs && !(expected === '' && isChance(fact)) ? { ...fact, value, expected } : [];
  });
}

/**
 * Whether the path goes through a map whose keys are IDs, such as permissions by user. No run has this key, and each has one of its
 * own in the same place.
 */
function hasGeneratedKey({ stage, source, subject, path }: Fact, runs: readonly Observation[]): boolean {
  const keys = path.split('.');
  const paths = runs
    .filter(({ stages }) => stages.includes(stage))
    .map(({ facts }) =>
      facts.filter((fact) => fact.source === source && fact.subject === subject).map((fact) => fact.path.split('.')),
    );
  return keys.some((key, depth) => {
    const parent = keys.slice(0, depth).join('.');
    const siblings = paths.map((own) =>
      own
        .filter((other) => other.length > depth && other.slice(0, depth).join('.') === parent)
        .map((other) => other[depth]),
    );
    const runsWith = (one: string | undefined): number => siblings.filter((own) => own.includes(one)).length;
    return runsWith(key) === 0 && siblings.every((own) => own.some((one) => runsWith(one) === 1));
  });
}

/** The facts that differ between its runs. */
export function varyingIn({ runs }: Reference): readonly Fact[] {
  const facts = new Map(runs.flatMap((run) => run.facts.map((fact) => [keyOf(fact), fact] as const)));
  const known = runs.map((run) => ({ stages: run.stages, values: valuesOf(run) }));
  const countOf = (key: string, { stage }: Fact): number =>
    new Set(known.filter(({ stages }) => stages.includes(stage)).map(({ values }) => values.get(key))).size;
  return [...facts].filter(([key, fact]) => countOf(key, fact) > 1).map(([, fact]) => fact);
}

/** Runs a reference until it has enough runs of that kind. */
export async function learn(reference: Reference, isThorough: boolean, count = 2): Promise<void> {
  const { runs } = reference;
  while (runs.filter(({ stages }) => !isThorough || stages.includes('again')).length < count) {
    runs.push(await reference.perform(isThorough));
  }
}

/** @param references the likeliest first. Each is learned only if those before it do not match. */
export async function assess(trial: Observation, references: readonly Reference[]): Promise<Assessment> {
  const isThorough = trial.stages.includes('again');
  const fits = ({ runs }: Reference): boolean => runs.some(({ accepted }) => accepted.join() === trial.accepted.join());
  const all: Omit<Assessment, 'kind'>[] = [];
  for (const reference of references) {
    await learn(reference, false);
    if (isThorough && fits(reference)) await learn(reference, true);
    const compared = { reference, differences: differencesFrom(reference, trial) };
    if (fits(reference) && compared.differences.length === 0) return { kind: 'same', ...compared };
    all.push(compared);
  }
  const fitting = all.filter(({ reference }) => fits(reference));
  const visibleIn = ({ differences }: (typeof all)[number]): readonly Difference[] => differences.filter(isVisible);
  const pool = (fitting.length > 0 ? fitting : all).toSorted(
    (a, b) => visibleIn(a).length - visibleIn(b).length || a.differences.length - b.differences.length,
  );
  const nearest = pool[0] as (typeof all)[number];
  if (visibleIn(nearest).length === 0)
    return { kind: nearest.differences.length === 0 ? 'answers' : 'hidden', ...nearest };
  const isRetried = trial.stages.includes('retry') && trial.operations.at(-1)?.completion.type === 'ok';
  const healed = pool.find((compared) => visibleIn(compared).every(({ stage }) => stage === 'at once'));
  return isRetried && healed !== undefined ? { kind: 'healed', ...healed } : { kind: 'visible', ...nearest };
}
