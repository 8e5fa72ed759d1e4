/** `between: 'next'`: takes the links that carry traffic in turn, and remembers which faults each has had in this run. */
import { sumBy } from 'es-toolkit';
import type { Nanos } from '../model/types.ts';
import type { Cluster, LinkTraffic } from './cluster.ts';
import { serviceOf } from './topology.ts';

/** Two names that `membersNamed` resolves. The caller comes first if it is known. */
export type LinkEnds = readonly [string, string];

interface Link {
  readonly ends: LinkEnds;
  /** In both directions. */
  readonly packets: number;
}

/** Independent of which end is the caller, which may become known only later. */
const keyOf = (ends: LinkEnds): string => [...ends].sort().join(' ');

/** The links that carry traffic, in a fixed order. Replicas are grouped by service, except on links among themselves. */
export function linksInUse(traffic: readonly LinkTraffic[]): Link[] {
  const directed = traffic.map(({ from, to, ...counts }) => {
    const ends: LinkEnds = serviceOf(from) === serviceOf(to) ? [from, to] : [serviceOf(from), serviceOf(to)];
    return { ends, ...counts };
  });
  return [...new Set(directed.map(({ ends }) => keyOf(ends)))].sort().map((key) => {
    const parts = directed.filter(({ ends }) => keyOf(ends) === key);
    const [a, b] = [...(parts[0]?.ends ?? [])].sort() as [string, string];
    const calls = (name: string): boolean => parts.some(({ ends, isCaller }) => isCaller === true && ends[0] === name);
    const packets = sumBy(parts, (part) => part.packets);
    return { ends: calls(b) && !calls(a) ? [b, a] : [a, b], packets };
  });
}

interface Turn {
  /** The kind of fault, such as `partition (replies)`. */
  readonly fault: string;
  readonly link: string;
  /** The fault has ended without affecting any traffic. */
  wasIdle: boolean;
}

const turnsByCluster = new WeakMap<Cluster, Turn[]>();

/** Long enough to see a link that is used once a second. */
const watchFor: Nanos = 1_200_000_000;
/** A fault usually misses a link that averages less than one packet in this time, such as an occasional heartbeat. */
const rareInterval: Nanos = 2_000_000_000;

/** The links in use, each with the faults that it has had. */
async function survey(cluster: Cluster) {
  const links = linksInUse((await cluster.links?.()) ?? []);
  const all = turnsByCluster.get(cluster) ?? [];
  return links.map(({ ends, packets }) => {
    const turns = all.filter(({ link }) => link === keyOf(ends));
    const isRare = packets < cluster.now() / rareInterval;
    const turnsOf = (fault: string): Turn[] => turns.filter((turn) => turn.fault === fault);
    /** A busy link that happened to be idle during a fault gets that fault once more. */
    const isDue = (fault: string): boolean =>
      turnsOf(fault).length < (isRare ? 1 : 2) && turnsOf(fault).every(({ wasIdle }) => wasIdle);
    return { ends, turns, isRare, turnsOf, isDue };
  });
}

/**
 * Chooses the link that has had this fault least often, and among those the one with the fewest faults of any kind, so that even
 * a short run reaches many links. Returns undefined if no link carries traffic.
 */
export async function nextLink(
  cluster: Cluster,
  fault: string,
): Promise<{ readonly ends: LinkEnds; markIdle(): void } | undefined> {
  if (cluster.now() < watchFor) await cluster.sleep(watchFor - cluster.now());
  const [link] = (await survey(cluster)).sort(
    (a, b) =>
      Number(b.isDue(fault)) - Number(a.isDue(fault)) ||
      Number(a.isRare) - Number(b.isRare) ||
      a.turnsOf(fault).length - b.turnsOf(fault).length ||
      a.turns.length - b.turns.length,
  );
  if (link === undefined) return undefined;
  const turn: Turn = { fault, link: keyOf(link.ends), wasIdle: false };
  turnsByCluster.set(cluster, [...(turnsByCluster.get(cluster) ?? []), turn]);
  return {
    ends: link.ends,
    markIdle() {
      turn.wasIdle = true;
    },
  };
}

/** A link that carries traffic, and the faults that it has yet to get. */
export interface LinkLeft {
  readonly link: string;
  readonly faults: readonly string[];
  /** It is in regular use, but no fault has been injected on it. */
  readonly isUntouched: boolean;
}

/** What `between: 'next'` has not reached yet, for the kinds of fault that the run has used it with. */
export async function linksLeft(cluster: Cluster): Promise<LinkLeft[]> {
  const kinds = [...new Set(turnsByCluster.get(cluster)?.map(({ fault }) => fault))];
  if (kinds.length === 0) return [];
  return (await survey(cluster))
    .map(({ ends, turns, isRare, isDue }) => ({
      link: ends.join(' → '),
      faults: kinds.filter(isDue),
      isUntouched: turns.length === 0 && !isRare,
    }))
    .filter(({ faults }) => faults.length > 0);
}
