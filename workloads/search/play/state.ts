/** What the player knows during a run, a round and a step. */

import type { ContainerChangeName } from '#harness/core/model/stack/container';
import type { InjectedFault, StepControls } from '#harness/core/model/steps';
import type { Nanos, NodeId } from '#harness/core/model/types';
import { majorityAmong, type NodeGroup } from '#harness/core/search/groups';
import type { RoundStep, StepNote } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import type { Tally } from '../coverage.ts';
import { type Generation, supportersOf } from '../generation.ts';
import type { SiteSearch } from '../moves/parts/crash-sites.ts';
import type { Releases } from '../witnesses/periods.ts';
import type { WrittenSteps } from '../witnesses/written-steps.ts';
import type { Disruptions } from './disruptions.ts';
import type { Leaders } from './leaders.ts';
import type { RoundLoad } from './load.ts';
import type { LogLines } from './log-lines.ts';
import type { Watchers } from './watches.ts';

export interface PlayState extends StepControls {
  readonly generation: Generation;
  readonly leaders: Leaders;
  readonly lines: LogLines;
  readonly sites: SiteSearch;
  readonly tally: Tally;
  readonly watchers: Watchers;
  readonly releases: Releases;
  readonly writtenSteps: WrittenSteps;
  /** For each node, the time before which all changes have been read there. */
  readonly readUntil: Map<NodeId, Nanos>;
  /** The nodes that were ever asked to leave the group. One may exit much later, when it finds that in its log. */
  readonly onceRemoved: Set<NodeId>;
  /** How the container of each node differs from its first. */
  readonly containerChanges: Map<NodeId, Set<ContainerChangeName>>;
  /** Whether all nodes have been seen to serve reads at the same time. Otherwise followers are not waited for. */
  allServeReads: boolean;
  /** Whether all nodes have answered the first reads, if only with a refusal. */
  allAnswerReads: boolean;
  /** The one node whose files have been damaged or erased. */
  damaged?: NodeId;
  /** Why this cluster may get no further fault, as a clause. Setting it ends the run. */
  endedBecause?: string;
}

export interface Removal {
  readonly node: NodeId;
  /** Whether it surely has no vote. Without a success as the last answer, it may be a member. */
  isCertain: boolean;
  /** Whether a request about it is under way. */
  isChanging?: boolean;
  /** It led. A library may shut down when it has removed itself, inside a process that goes on. */
  needsRestart?: boolean;
  /** Whether it has been added again without a vote. */
  isLearner?: boolean;
  /** Keeps it down with an empty disk, until it has been added. */
  down?: InjectedFault | undefined;
}

export interface RoundState {
  readonly search: PlayState;
  readonly disruptions: Disruptions;
  readonly load: RoundLoad;
  /** The hooks whose calls have not ended. */
  readonly openHooks: Set<string>;
  slowLinks?: (InjectedFault & { readonly by: Nanos }) | undefined;
  /** The nodes that steps have asked to remove, and that are not back yet. At most two, the oldest first. */
  readonly removals: Removal[];
  /** The nodes that have had their turn in a rolling restart. */
  readonly rolled: Set<NodeId>;
  /** When the last move was made. The report omits skipped steps, but includes the time that they waited. */
  lastMoveAt: Nanos;
  /** The nodes of the last step whose role was not `all`. */
  lastNodes: readonly NodeId[];
}

/** What a move gets. */
export interface MoveContext {
  readonly round: RoundState;
  readonly search: PlayState;
  readonly step: RoundStep;
  /** Depends only on the step, so another seed changes the timing but not the choices. */
  readonly random: Random;
  /** The nodes that have the step's role. There may be none. */
  readonly nodes: readonly NodeId[];
  /**
   * Describes the move for the report, as a clause: "n1 is cut off". A move that never calls it counts as not made.
   *
   * @param more the hook that it calls, which the report would otherwise tell as one in the background, and an earlier start
   */
  tell(clause: string, more?: Omit<StepNote, 'text'>): void;
}

export const replicaNodes = ({ generation }: PlayState): readonly NodeId[] => generation.replicas?.nodes() ?? [];

type Group = Omit<NodeGroup, 'name'>;

/** The group that keeps the data, as far as its nodes may be taken away now. */
export function firstGroup(search: PlayState): Group {
  const nodes = replicaNodes(search);
  const given = search.generation.replicas?.groups?.[0];
  return { ...given, nodes, quorum: Math.min(nodes.length, given?.quorum ?? majorityAmong(nodes)) };
}

export const supporters = ({ generation }: PlayState): readonly NodeGroup[] => supportersOf(generation.replicas);

export const supporterWith = (search: PlayState, node: NodeId | undefined): NodeGroup | undefined =>
  supporters(search).find(({ nodes }) => nodes.some((one) => one === node));

export const groupWith = (search: PlayState, node: NodeId | undefined): Group =>
  supporterWith(search, node) ?? firstGroup(search);

/** The nodes that are neither away nor known to be removed. Default: among the replicas. */
export function presentNodes(round: RoundState, among = replicaNodes(round.search)): NodeId[] {
  const removed = round.removals.filter(({ isCertain }) => isCertain).map(({ node }) => node);
  return without(among, [...round.disruptions.away, ...removed]);
}

export const removedNodes = ({ removals }: RoundState): NodeId[] => removals.map(({ node }) => node);

export const without = (nodes: readonly NodeId[], others: readonly (NodeId | undefined)[]): NodeId[] =>
  nodes.filter((node) => !others.includes(node));

export const quorumOf = (search: PlayState): number => firstGroup(search).quorum;

/** Lists the first nodes of `away` that must return so that each group has its quorum. One node of each may always stay. */
export function surplusOf(search: PlayState, away: readonly NodeId[]): NodeId[] {
  return [undefined, ...supporters(search)].flatMap((supporter) => {
    const { nodes, quorum } = supporter ?? firstGroup(search);
    const own = away.filter((node) => supporterWith(search, node) === supporter);
    return own.slice(0, Math.max(0, own.length - Math.max(1, nodes.length - quorum)));
  });
}
