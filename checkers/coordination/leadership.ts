/**
 * Reconstructs which node was leader when, from probes (observations with `leads`) and the nodes' `leader` notes.
 *
 * No node wins the same term twice, so a node was leader throughout the time between its first and last sighting in a
 * term. Nothing is assumed about the time after that, so the overlap of two leaders is never overestimated.
 * Without terms, only an unbroken run of samples counts.
 */
import type { History, Nanos, NodeId, Observation } from '../../harness/core/model/types.ts';
import { isOfService } from '../lib/services.ts';
import { numberIn } from './fields.ts';

/** The interval in which a node is known to have been the leader of a term. */
export interface Reign {
  readonly node: NodeId;
  /** Undefined if the system reports no terms. */
  readonly term: number | undefined;
  readonly from: Nanos;
  readonly until: Nanos;
  /** The number of probes and notes that showed the node as leader. */
  readonly signs: number;
}

/** Returns one reign per node and term, or per run of samples without a term, in order of first sighting. */
export function reignsOf(history: History): readonly Reign[] {
  const reigns = new Map<string, { node: NodeId; term: number; from: Nanos; until: Nanos; signs: number }>();
  const record = (node: NodeId, term: number, at: Nanos): void => {
    const id = `${term} ${node}`;
    const reign = reigns.get(id);
    if (reign === undefined) {
      reigns.set(id, { node, term, from: at, until: at, signs: 1 });
      return;
    }
    reign.from = Math.min(reign.from, at);
    reign.until = Math.max(reign.until, at);
    reign.signs++;
  };
  for (const { at, node, leads } of withoutLaggingTerms(history)) {
    if (leads !== undefined && !leads.termless) record(node, leads.term, at);
  }
  for (const { at, node, kind, name, data } of history.events) {
    if (kind !== 'note' || name !== 'leader') continue;
    const term = numberIn(data, 'term');
    if (term !== undefined) record(node, term, at);
  }
  return [...reigns.values(), ...termlessReigns(history)].sort((a, b) => a.from - b.from);
}

/** Samples that are further apart leave time to step down and to win again. */
const longestSampleGap: Nanos = 1_500_000_000;

/**
 * Some status pages, such as etcd's, give the term of the last applied entry, so a new leader briefly shows its predecessor's.
 * Drops the samples of a term that was already taken or over, if their node went on leading without a break in a later term.
 */
function withoutLaggingTerms({ header, observations }: History): readonly Observation[] {
  if (!isOfService({ header })) return observations;
  const highest = new Map<NodeId, number>();
  const outdated = new Set<Observation>();
  for (const sample of observations) {
    const { node, leads } = sample;
    if (leads === undefined) continue;
    if ([...highest].some(([other, term]) => term > leads.term || (term === leads.term && other !== node)))
      outdated.add(sample);
    highest.set(node, Math.max(leads.term, highest.get(node) ?? leads.term));
  }
  const following = new Map<NodeId, Observation>();
  const lagging = new Set<Observation>();
  for (const sample of observations.toReversed()) {
    const { at, node, leads } = sample;
    const next = following.get(node);
    following.set(node, sample);
    if (leads === undefined || next?.leads === undefined || next.at - at > longestSampleGap) continue;
    if (outdated.has(sample) && (next.leads.term > leads.term || lagging.has(next))) lagging.add(sample);
  }
  return observations.filter((sample) => !lagging.has(sample));
}

/** When each leader after the first was first seen. Samples may miss a leader, but never invent one. */
export function takeoversOf(history: History): readonly Nanos[] {
  // After a gap in its samples, a node may only be repeating its claim.
  const isRepeated = ({ node, term, from }: Reign): boolean =>
    term === undefined &&
    history.observations.findLast((sample) => sample.node === node && sample.at < from)?.leads !== undefined;
  return reignsOf(history)
    .slice(1)
    .filter((reign) => !isRepeated(reign))
    .map(({ from }) => from);
}

/** The answers of one round arrive in any order, so another node may answer twice between two samples of a leader. */
const maxSamplesBetween = 2;

function termlessReigns({ observations }: History): readonly Reign[] {
  const reigns: Reign[] = [];
  const open = new Map<NodeId, { readonly index: number; readonly sampledSince: NodeId[] }>();
  for (const { at, node, leads } of observations) {
    const index = open.get(node)?.index ?? reigns.length;
    open.delete(node);
    for (const [leader, { sampledSince }] of open) {
      sampledSince.push(node);
      if (sampledSince.filter((other) => other === node).length > maxSamplesBetween) open.delete(leader);
    }
    if (!leads?.termless) continue;
    const { from = at, signs = 0 } = reigns[index] ?? {};
    reigns[index] = { node, term: undefined, from, until: at, signs: signs + 1 };
    open.set(node, { index, sampledSince: [] });
  }
  return reigns;
}

/** The intervals in which a node was paused. A paused leader does not act, and cannot learn that it was deposed. */
export function pausesOf(history: History, node: NodeId): readonly (readonly [from: Nanos, until: Nanos])[] {
  const pauses: [Nanos, Nanos][] = [];
  let since: Nanos | undefined;
  for (const { at, node: eventNode, kind } of history.events) {
    if (eventNode !== node) continue;
    if (kind === 'paused') since ??= at;
    else if (since !== undefined && kind !== 'note') {
      pauses.push([since, at]);
      since = undefined;
    }
  }
  if (since !== undefined) pauses.push([since, history.endedAt]);
  for (const { nemesis, nodes, from, until } of history.faults) {
    if (nemesis === 'pause' && nodes.includes(node)) pauses.push([from, until ?? history.endedAt]);
  }
  return pauses;
}

/** The time between `from` and `until` that none of the spans covers. */
export function timeOutside(from: Nanos, until: Nanos, spans: readonly (readonly [Nanos, Nanos])[]): Nanos {
  let left = Math.max(0, until - from);
  let covered = from;
  for (const [start, end] of [...spans].sort((a, b) => a[0] - b[0])) {
    const begin = Math.max(start, covered);
    const finish = Math.min(end, until);
    if (finish <= begin) continue;
    left -= finish - begin;
    covered = finish;
  }
  return left;
}
