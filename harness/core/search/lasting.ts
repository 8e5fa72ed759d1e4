/** What has happened to the nodes long before a violation, and may still have caused it. */

import { injectedFaults } from '../measure/phases.ts';
import type { History, Nanos, NodeId } from '../model/types.ts';
import { groupsOf } from '../util/groups.ts';
import { type ReleaseNote, recreationNote, releaseNote } from './round.ts';

/** The nemeses that change the files, the memory or the clock of a node for good. */
const lastingFaults: Readonly<Record<string, string>> = {
  wipe: 'lost its disk',
  'bit-flip': 'had its files damaged',
  'cut-short': 'had its files damaged',
  'torn-write': 'lost power',
  power: 'lost power',
  'crash-point': 'crashed at a file operation',
  kill: 'was killed',
  'kill-process': 'lost a process',
  'disk-full': 'had a full disk',
  clock: 'had its clock changed',
};

interface Effect {
  readonly node: NodeId;
  readonly at: Nanos;
  readonly predicate: string;
}

const timeText = (at: Nanos): string => `${(at / 1e9).toFixed(3)} s`;

/**
 * One sentence for each kind of fault, with the last time that it hit each node.
 *
 * @param isTold whether the story has the faults of a time anyway
 */
export function lastingEffects(history: History, until: Nanos, isTold: (at: Nanos) => boolean): string[] {
  const ofFaults = injectedFaults(history)
    .filter(({ nemesis }) => Object.hasOwn(lastingFaults, nemesis))
    .flatMap(({ nemesis, nodes, from }) =>
      nodes.map((node): Effect => ({ node, at: from, predicate: lastingFaults[nemesis] ?? '' })),
    );
  const ofNotes = history.events
    .filter(({ kind, name }) => kind === 'note' && name === recreationNote)
    .map(({ at, data }): Effect => ({ node: Object(data).node, at, predicate: 'got a new container' }));
  const untold = [...ofFaults, ...ofNotes].filter(({ at }) => at <= until && !isTold(at));
  return groupsOf(untold, ({ predicate }) => predicate).map((same) => {
    const latest = [...new Map(same.map(({ node, at }) => [node, at]))];
    const times = groupsOf(latest, ([, at]) => timeText(at)).map(
      (together) => `${together.map(([node]) => node).join(', ')} at ${timeText(together[0][1])}`,
    );
    return `Before it showed, a node ${same[0].predicate}: ${times.join('; ')}.`;
  });
}

/** The last change of release of each node that has had one by that time. */
export function releaseChangesAt({ events }: History, time: Nanos): Map<NodeId, ReleaseNote & { readonly at: Nanos }> {
  const changes = events
    .filter(({ kind, name, at }) => kind === 'note' && name === releaseNote && at <= time)
    .map(({ data, at }) => ({ ...(data as ReleaseNote), at }));
  return new Map(changes.map((change) => [change.node, change]));
}

/** Names the release of each node at a time. Empty if none has been upgraded. */
export function releasesAt(history: History, time: Nanos): string[] {
  const changes = releaseChangesAt(history, time);
  const releaseOf = (node: NodeId): string => {
    const last = changes.get(node);
    if (last === undefined) return `${node} old`;
    return `${node} ${last.isNew ? 'new' : 'old again'} since ${timeText(last.at)}`;
  };
  return changes.size === 0 ? [] : [`Releases: ${history.header.nodes.map(releaseOf).join(', ')}.`];
}
