/**
 * Determines which mutants are in node code, and which runs cover them.
 *
 * Node code is detected, not configured: it is the code that executes inside a node's handlers. If no other code in a file
 * executes during a run, the whole file counts, including its load-time and uncovered code. In a mixed file, such as one
 * that also has clients and patterns, uncovered code is classified like the code that encloses it.
 */
import type { Mutant, MutantRun, Place } from './results.ts';
import type { Coverage } from './runner.ts';
import type { KnownRun } from './tally.ts';

export interface CoveredRun {
  readonly run: MutantRun;
  readonly coverage: Coverage;
}

export interface Reached<M> {
  readonly mutant: M;
  /** The runs that the mutant may change, most promising first. */
  readonly runs: readonly KnownRun[];
  /** The number of other runs that cover the mutant, but in which it changes no value. */
  readonly inertIn: number;
  /** The mutant is in code that executes at load time. */
  readonly isLoaded: boolean;
}

/** @param loaded the IDs of the mutants in code that executes at load time */
export function reachedBy<M extends Mutant>(
  mutants: readonly M[],
  loaded: ReadonlySet<string>,
  covered: readonly CoveredRun[],
): Reached<M>[] {
  const all = covered.map(({ run, coverage: { hash, events, inNodes, inert } }) => ({
    known: { ...run, hash, events },
    inNodes,
    inert: new Set(inert),
  }));
  // The run that exercises the most code is the most likely to detect a mutant.
  all.sort((a, b) => b.inNodes.length - b.inert.size - (a.inNodes.length - a.inert.size));
  const runsOf = new Map<string, typeof all>();
  for (const run of all) {
    for (const id of run.inNodes) {
      const runs = runsOf.get(id);
      if (runs === undefined) runsOf.set(id, [run]);
      else runs.push(run);
    }
  }
  const elsewhere = new Set(covered.flatMap(({ coverage }) => coverage.elsewhere).filter((id) => !runsOf.has(id)));
  const byFile = grouped(mutants, ({ file }) => file);
  return mutants.flatMap((mutant) => {
    const own = runsOf.get(mutant.id);
    const isLoaded = loaded.has(mutant.id);
    const coveredBy = (runs: typeof all): Reached<M>[] => {
      const changed = runs.filter(({ inert }) => isLoaded || !inert.has(mutant.id)).map(({ known }) => known);
      return [{ mutant, isLoaded, runs: interleave(changed), inertIn: runs.length - changed.length }];
    };
    if (own !== undefined) return coveredBy(own);
    if (elsewhere.has(mutant.id)) return [];
    const neighbours = byFile.get(mutant.file) ?? [];
    const isNodeFile = neighbours.some(({ id }) => runsOf.has(id)) && !neighbours.some(({ id }) => elsewhere.has(id));
    if (isLoaded) return isNodeFile ? coveredBy(all) : [];
    const around = innermostEnclosing(
      mutant,
      neighbours.filter(({ id }) => runsOf.has(id) || elsewhere.has(id)),
    );
    return (around === undefined ? isNodeFile : runsOf.has(around.id)) ? coveredBy([]) : [];
  });
}

function grouped<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

function innermostEnclosing<M extends Mutant>({ place }: M, others: readonly M[]): M | undefined {
  const [smallest] = others
    .filter((other) => encloses(other.place, place))
    .toSorted((a, b) => (encloses(a.place, b.place) ? 1 : -1));
  return smallest;
}

const encloses = (outer: Place, inner: Place): boolean =>
  (outer.line < inner.line || (outer.line === inner.line && outer.column <= inner.column)) &&
  (outer.endLine > inner.endLine || (outer.endLine === inner.endLine && outer.endColumn >= inner.endColumn));

/** Alternates between the best remaining run and the best run of the next scenario, since scenarios detect different bugs. */
function interleave(runs: readonly KnownRun[]): KnownRun[] {
  const byScenario = [...grouped(runs, ({ pattern, flaw }) => `${pattern} ${flaw}`).values()]
    .flatMap((group) => group.map((run, round) => ({ run, round })))
    .toSorted((a, b) => a.round - b.round);
  return [...new Set(byScenario.flatMap(({ run }, index) => [run, runs[index] as KnownRun]))];
}
