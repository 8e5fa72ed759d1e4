// Predicate reads and phantoms: Adya's G2 and G-single over predicates (jepsen-io/elle, closed_predicate.clj). All
// objects are known and each changes at most once, so even an unobserved version can be identified. Cycles are searched
// twice, first without predicate anti-dependencies, because an `-item` anomaly is the stronger claim.
import { cycleName } from '../classify.ts';
import { numberNodes } from '../cycles.ts';
import { type Explainer, explainCycle } from '../explain.ts';
import { addEdge, collectEdges, type Edges, rw, toGraph, wr, ww } from '../graph.ts';
import { addProcessOrder, addRealtimeOrder } from '../orders.ts';
import { type Findings, findings, toResult, unknown } from '../result.ts';
import { findCycles } from '../search.ts';
import type { CheckOptions, EdgeType, Key, Result, Transaction, Value } from '../types.ts';
import {
  dead,
  matches,
  type PredicateOp,
  resolved,
  type Universe,
  unborn,
  universeOf,
  type Version,
  versionSet,
} from './closed-universe.ts';

/**
 * Checks a history with predicate reads for cycles, `G1a`, `garbage-read` and `predicate-read-miss` (a read missed an
 * object although all of its versions match). It takes time proportional to predicate reads times objects.
 *
 * After `init`, each object may be changed by at most one transaction. If more may have committed, the verdict is
 * `unknown`.
 *
 * @throws {RangeError} if `options.consistency` contains an unknown model.
 */
export function checkClosedPredicate(
  transactions: readonly Transaction<PredicateOp>[],
  options: CheckOptions = {},
): Result {
  const universe = universeOf(transactions);
  if (typeof universe === 'string') return unknown(universe, transactions.length);
  const found = findings(options);
  const dependencies: Dependency[] = [...writeOrders(universe)];
  for (const [index, { type, ops }] of transactions.entries()) {
    if (type !== 'ok') continue;
    for (const op of ops) {
      if (op[0] === 'r') itemRead(universe, index, op, dependencies, found);
      else if (op[0] === 'rp' && op[2] !== null) predicateRead(universe, index, [op[1], op[2]], dependencies, found);
    }
  }
  const committed = Uint8Array.from(transactions, ({ type }) => (type === 'ok' ? 1 : 0));
  for (const { from, type } of dependencies) if (type === 'wr') committed[from] = 1;
  const edges = addPredicateCycles(transactions, committed, dependencies, found);
  return toResult(found.all(), options, {
    transactions: transactions.length,
    committed: committed.reduce((sum, flag) => sum + flag, 0),
    microOperations: transactions.reduce((sum, { ops }, t) => sum + (committed[t] === 1 ? ops.length : 0), 0),
    edges,
  });
}

interface Dependency {
  readonly from: number;
  readonly to: number;
  readonly type: EdgeType;
  /** Whether this is an anti-dependency of a predicate read. */
  readonly predicate?: boolean;
  readonly key: Key;
  readonly value: Version;
  readonly next: Version;
  readonly because: string;
}

function* writeOrders({ versions, writer }: Universe): Generator<Dependency> {
  for (const [key, [value = unborn, next = unborn]] of versions) {
    const [from, to] = [writer(key, value), writer(key, next)];
    if (from === undefined || to === undefined || from === to) continue;
    const because = `T${to} installed ${showVersion(key, next)} after T${from} installed ${showVersion(key, value)}`;
    yield { from, to, type: 'ww', key, value, next, because };
  }
}

function itemRead(
  universe: Universe,
  reader: number,
  [, key, value]: readonly ['r', Key, Value | null],
  dependencies: Dependency[],
  found: Findings,
): void {
  const version = resolved(universe, key, value);
  if (version === undefined) return;
  const all = universe.versions.get(key) ?? [];
  if (version !== unborn && !all.includes(version)) {
    reportInvalidRead(universe, reader, key, version, found);
    return;
  }
  const from = universe.writer(key, version);
  if (from !== undefined && from !== reader) {
    const because = `T${reader} read ${showVersion(key, version)}, which T${from} installed`;
    dependencies.push({ from, to: reader, type: 'wr', key, value: version, next: version, because });
  }
  // If an initialized object was read as absent, the read precedes `init`.
  const next = all[all.indexOf(version) + 1];
  const to = next === undefined ? undefined : universe.writer(key, next);
  if (next === undefined || to === undefined || to === reader) return;
  const because = `T${reader} read ${showVersion(key, version)} before T${to} installed ${showVersion(key, next)}`;
  dependencies.push({ from: reader, to, type: 'rw', key, value: version, next, because });
}

function predicateRead(
  universe: Universe,
  reader: number,
  [predicate, seen]: readonly [predicate: Parameters<typeof matches>[0], seen: readonly (readonly [Key, Value])[]],
  dependencies: Dependency[],
  found: Findings,
): void {
  const query = JSON.stringify(predicate);
  const keys = new Set(seen.map(([key]) => key));
  for (const [key, all] of universe.versions) {
    if (keys.has(key) || !all.every((version) => matches(predicate, version))) continue;
    found.add('predicate-read-miss', () => ({
      type: 'predicate-read-miss',
      transactions: [reader],
      key,
      message: `T${reader} queried ${query} and missed ${key}, although all of its versions match: ${all.map(String).join(', ')}`,
    }));
  }
  for (const [key, version] of versionSet(universe, predicate, seen)) {
    const all = universe.versions.get(key) ?? [];
    if (!all.includes(version)) {
      reportInvalidRead(universe, reader, key, version, found);
      continue;
    }
    const from = universe.writer(key, version);
    if (from !== undefined && from !== reader) {
      const because = `T${reader} queried ${query} and observed ${showVersion(key, version)}, which T${from} installed`;
      dependencies.push({ from, to: reader, type: 'wr', key, value: version, next: version, because });
    }
    for (const next of all.slice(all.indexOf(version) + 1)) {
      const to = universe.writer(key, next);
      if (to === undefined || to === reader || matches(predicate, version) === matches(predicate, next)) continue;
      const because = `T${reader} queried ${query} and observed ${showVersion(key, version)} before T${to} installed ${showVersion(key, next)}, which changes the result`;
      dependencies.push({ from: reader, to, type: 'rw', predicate: true, key, value: version, next, because });
    }
  }
}

/** Reports a read of a version that was aborted or never written. */
function reportInvalidRead(universe: Universe, reader: number, key: Key, version: Version, found: Findings): void {
  const writer = universe.aborted(key, version);
  const type = writer === undefined ? 'garbage-read' : 'G1a';
  const reason = writer === undefined ? 'which no transaction wrote' : `which T${writer} wrote, but T${writer} failed`;
  found.add(type, () => ({
    type,
    transactions: writer === undefined ? [reader] : [reader, writer],
    key,
    message: `T${reader} read ${showVersion(key, version)}, ${reason}`,
  }));
}

/** Adds the cycles to `found`, and returns the number of edges. */
function addPredicateCycles(
  transactions: readonly Transaction<PredicateOp>[],
  committed: Uint8Array,
  dependencies: readonly Dependency[],
  found: Findings,
): number {
  const { nodeOf, transactionOf } = numberNodes(committed);
  const graphOf = (subset: readonly Dependency[]): Edges => {
    const edges = collectEdges(transactionOf.length, subset.length);
    for (const { from, to, type } of subset) {
      const [a = -1, b = -1] = [nodeOf[from], nodeOf[to]];
      if (a >= 0 && b >= 0) addEdge(edges, a, b, type === 'ww' ? ww : type === 'wr' ? wr : rw);
    }
    addProcessOrder(edges, transactions, nodeOf);
    addRealtimeOrder(edges, transactions, nodeOf);
    return edges;
  };
  // If an edge has both item and predicate evidence, prefer the item.
  const evidence = new Map<string, Dependency>();
  for (const dependency of dependencies) {
    const name = `${dependency.from} ${dependency.to} ${dependency.type}`;
    const known = evidence.get(name);
    if (known === undefined || known.predicate === true) evidence.set(name, dependency);
  }
  const explainer: Explainer = {
    evidence(from, to, type) {
      const dependency = evidence.get(`${from} ${to} ${type}`);
      return dependency && { key: dependency.key, value: plain(dependency.value), next: plain(dependency.next) };
    },
    sentence: (from, to, type) => evidence.get(`${from} ${to} ${type}`)?.because ?? '',
  };
  const items = dependencies.filter(({ predicate }) => predicate !== true);
  for (const cycle of findCycles(toGraph(graphOf(items), transactionOf.length))) {
    found.add(cycleName(cycle.type), () => explainCycle(cycle, transactionOf, transactions, explainer));
  }
  const edges = graphOf(dependencies);
  if (items.length === dependencies.length) return edges.count;
  for (const cycle of findCycles(toGraph(edges, transactionOf.length))) {
    const anomaly = explainCycle(cycle, transactionOf, transactions, explainer);
    const usesPredicate = anomaly.cycle?.some(
      ({ from, to, type }) => evidence.get(`${from} ${to} ${type}`)?.predicate === true,
    );
    if (usesPredicate !== true) continue;
    const type = anomaly.type.replace('-item', '');
    found.add(type, () => ({ ...anomaly, type, message: anomaly.message.replace(anomaly.type, type) }));
  }
  return edges.count;
}

const plain = (version: Version): Value | null => (typeof version === 'symbol' ? null : version);

function showVersion(key: Key, version: Version): string {
  if (version === unborn) return `${key} = (not yet inserted)`;
  return version === dead ? `${key} = (deleted)` : `${key} = ${JSON.stringify(version)}`;
}
