/** Phrases for the sentences that describe a round's steps in the report. */

import type { NodeId } from '#harness/core/model/types';
import type { Disruption } from './disruptions.ts';
import type { PlayState } from './state.ts';

/** "a, b and c" */
const inWords = (items: readonly string[]): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;

/** "the leader n1 and n2" */
export function nameOf({ leaders, cluster }: PlayState, nodes: readonly NodeId[]): string {
  if (nodes.length > 1 && nodes.length === cluster.nodes.length) return 'all nodes';
  const leader = leaders.among(nodes);
  return inWords(nodes.toSorted().map((node) => (node === leader ? `the leader ${node}` : node)));
}

/** For one node, and for several. */
const verbs: Readonly<Record<string, readonly [string, string]>> = {
  partition: ['is cut off', 'are cut off'],
  pause: ['is paused', 'are paused'],
  kill: ['is killed', 'are killed'],
  stop: ['is stopped', 'are stopped'],
  power: ['loses power', 'lose power'],
};

/** "n1 and n2 are killed" */
export const describeLeaving = (search: PlayState, nodes: readonly NodeId[], nemesis: string): string =>
  `${nameOf(search, nodes)} ${verbs[nemesis]?.[nodes.length === 1 ? 0 : 1] ?? `left by ${nemesis}`}`;

/** "n1 and n2 return, and n3 gets the old messages" */
export function describeEnds(disruptions: readonly Disruption[]): string {
  const nodes = [...new Set(disruptions.filter(({ end }) => end === undefined).flatMap((one) => one.nodes))].sort();
  const returns = nodes.length === 0 ? [] : [`${inWords(nodes)} ${nodes.length === 1 ? 'returns' : 'return'}`];
  return [...returns, ...disruptions.flatMap(({ end }) => end ?? [])].join(', and ');
}
