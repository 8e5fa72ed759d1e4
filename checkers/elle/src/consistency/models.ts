// Queries on the relations in lattice.ts: which models a set of anomalies rules out, and which remain. `strongest`
// omits models that no transactional anomaly can rule out (`linearizable`, `1SR`), because listing them would be
// meaningless.
import {
  canonicalNames,
  impliedAnomalies,
  proscribed,
  proscribedHere,
  weakerModels,
  worseAnomalies,
} from './lattice.ts';

/** The models that a set of anomalies rules out, and the strongest that remain. */
export interface Boundary {
  /** The weakest models that are ruled out. */
  readonly not: readonly string[];
  /** All stronger models, which are ruled out too. */
  readonly alsoNot: readonly string[];
  /** The strongest remaining models, among those that some anomaly can rule out. */
  readonly strongest: readonly string[];
}

/** The canonical name of a model, such as `PL-3` for `serializable`. An unknown name is returned unchanged. */
export function canonical(name: string): string {
  return canonicalOf.get(name) ?? name;
}

/** The common name of a model, such as `serializable` for `PL-3`. An unknown name is returned unchanged. */
export function friendly(name: string): string {
  return friendlyOf.get(canonical(name)) ?? name;
}

/** Whether `name` is the common or canonical name of a consistency model. */
export function isModel(name: string): boolean {
  return known.has(canonical(name));
}

/** The known model name closest to a misspelled one, or `undefined` if none is close. */
export function suggestModel(name: string): string | undefined {
  const wanted = name.toLowerCase();
  let best: string | undefined;
  let minDistance = Math.floor(name.length / 3) + 1;
  for (const candidate of [...modelNames, ...canonicalOf.keys(), ...known]) {
    const distance = editDistance(wanted, candidate.toLowerCase());
    if (distance < minDistance) [best, minDistance] = [candidate, distance];
  }
  return best;
}

/**
 * The consistency models that the given anomaly types rule out, as sorted lists of common names. Unknown types rule out
 * nothing.
 *
 * @example
 * ruledOut(['G2-item']).not; // ['repeatable-read']
 */
export function ruledOut(anomalyTypes: Iterable<string>): Boundary {
  const broken = new Set<string>();
  for (const anomaly of expand(anomalyTypes)) for (const model of forbidders.get(anomaly) ?? []) broken.add(model);
  const impossible = reach(stronger, broken);
  const weakest = [...impossible].filter((model) => !intersects(descendants(weaker, model), impossible));
  const not = new Set(weakest);
  const remaining = new Set([...known].filter((model) => !impossible.has(model) && canBeRuledOut(model)));
  return {
    not: names(not),
    alsoNot: names([...impossible].filter((model) => !not.has(model))),
    strongest: names([...remaining].filter((model) => !intersects(descendants(stronger, model), remaining))),
  };
}

/**
 * Every anomaly type that violates at least one of the models, directly or by implication.
 *
 * @throws {RangeError} for an unknown model. The message suggests the closest name.
 */
export function forbidden(models: Iterable<string>): ReadonlySet<string> {
  const requested = [...models].map((name) => {
    if (isModel(name)) return canonical(name);
    const suggestion = suggestModel(name);
    throw new RangeError(
      `unknown consistency model "${name}"${suggestion === undefined ? '' : `; did you mean "${suggestion}"?`}`,
    );
  });
  const direct = [...reach(weaker, requested)].flatMap((model) => [...(forbids.get(model) ?? [])]);
  return reach(impliers, direct);
}

/** The anomaly types and all types that they imply. */
export function expand(anomalyTypes: Iterable<string>): ReadonlySet<string> {
  return reach(implied, anomalyTypes);
}

type Graph = ReadonlyMap<string, ReadonlySet<string>>;

const canonicalOf = new Map(Object.entries(canonicalNames));
const friendlyOf = new Map<string, string>();
for (const [name, model] of canonicalOf) if (!friendlyOf.has(model)) friendlyOf.set(model, name);

const weaker = graphOf(weakerModels, canonical, canonical);
const stronger = reversed(weaker);
const implied = graphOf(impliedAnomalies);
const impliers = reversed(implied);
const forbids = union(graphOf(proscribed, canonical), graphOf(proscribedHere, canonical));
const forbidders = reversed(forbids);
const known: ReadonlySet<string> = verticesOf(weaker);

/** The common names of all consistency models, sorted. */
export const modelNames: readonly string[] = names(known);

/** All anomaly types in the lattice, from most to least severe. */
export const anomalyNames: readonly string[] = bySeverity();

/** Whether any anomaly rules out this model. */
function canBeRuledOut(model: string): boolean {
  for (const item of reach(weaker, [model])) if (forbids.has(item)) return true;
  return false;
}

function bySeverity(): string[] {
  const worse = graphOf(worseAnomalies);
  const all = new Set([...verticesOf(implied), ...forbidders.keys()]);
  const before = reversed(worse);
  const depths = new Map<string, number>();
  const depth = (anomaly: string): number => {
    const cached = depths.get(anomaly);
    if (cached !== undefined) return cached;
    const above = [...(impliers.get(anomaly) ?? []), ...(before.get(anomaly) ?? [])];
    const found = above.length === 0 ? 0 : 1 + Math.max(...above.map(depth));
    depths.set(anomaly, found);
    return found;
  };
  return [...all].sort((a, b) => depth(a) - depth(b) || compare(a, b));
}

function graphOf(
  relation: Readonly<Record<string, readonly string[]>>,
  nameFrom = (name: string) => name,
  nameTo = (name: string) => name,
): Graph {
  const graph = new Map<string, Set<string>>();
  for (const [from, targets] of Object.entries(relation))
    for (const to of targets) link(graph, nameFrom(from), nameTo(to));
  return graph;
}

function union(...graphs: readonly Graph[]): Graph {
  const all = new Map<string, Set<string>>();
  for (const graph of graphs) for (const [from, targets] of graph) for (const to of targets) link(all, from, to);
  return all;
}

function reversed(graph: Graph): Graph {
  const reverse = new Map<string, Set<string>>();
  for (const [from, targets] of graph) for (const to of targets) link(reverse, to, from);
  return reverse;
}

function link(graph: Map<string, Set<string>>, from: string, to: string): void {
  const targets = graph.get(from);
  if (targets === undefined) graph.set(from, new Set([to]));
  else targets.add(to);
}

function verticesOf(graph: Graph): Set<string> {
  return new Set([...graph].flatMap(([from, targets]) => [from, ...targets]));
}

/** `from` and everything reachable from it. */
function reach(graph: Graph, from: Iterable<string>): ReadonlySet<string> {
  const seen = new Set(from);
  // Iterating over a Set also visits the elements added meanwhile.
  for (const item of seen) for (const next of graph.get(item) ?? []) seen.add(next);
  return seen;
}

function descendants(graph: Graph, from: string): ReadonlySet<string> {
  return reach(graph, graph.get(from) ?? []);
}

function intersects(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  for (const item of a) if (b.has(item)) return true;
  return false;
}

function names(models: Iterable<string>): string[] {
  return [...models].map(friendly).sort(compare);
}

/** Compares by code units, so that the order does not depend on the locale. */
function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const change = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(change, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}
