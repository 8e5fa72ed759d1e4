/** What the promises and the world let a search do. The generator draws only from this. */

import type { NodeProcess } from '../../harness/core/faults/cluster.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { NodeId, Tried } from '../../harness/core/model/types.ts';
import type { NodeGroup } from '../../harness/core/search/groups.ts';
import type { Trigger } from '../../harness/core/search/round.ts';
import type { Tolerance } from '../../harness/core/search/tolerances.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { canInject } from './faults.ts';
import type { Generation } from './generation.ts';
import { crashField } from './moves/definition.ts';
import type { Need } from './moves/needs.ts';
import type { Damage } from './moves/parts/damages.ts';
import { nodesToUpgrade } from './moves/parts/redeploy.ts';
import { nodesToRecreate, nodesToStop } from './moves/parts/stops.ts';
import { type Move, type MoveName, moves } from './moves.ts';
import { reportsLeaders } from './play/leaders.ts';
import { isOfAll } from './witnesses/aims.ts';
import { type Wanted, wantedBy } from './witnesses/witnesses.ts';

export type Crash = Extract<Move, { do: 'restart' }>['by'];

export interface Abilities {
  readonly reactsWithinMs: number;
  /** The usual rate of the load, in operations per second. */
  readonly rate: number;
  readonly hasBackgroundHooks: boolean;
  readonly triggers: readonly Trigger['on'][];
  readonly moves: readonly MoveName[];
  /** Why the other moves are not possible. */
  readonly unmetNeeds: ReadonlyMap<MoveName, readonly Need[]>;
  /** The contract's own faults. */
  readonly faults: readonly {
    readonly kind: string;
    readonly choice: number;
    readonly restarts: boolean;
    readonly endsRun?: boolean;
    readonly hitsAll?: boolean;
    readonly hitsPrimary?: boolean;
  }[];
  readonly hasLastingFaults: boolean;
  /** Whether many promises about the replicas are tested only by `faults`, which then get more trials. */
  readonly needsSingleFaults: boolean;
  readonly hasBackends: boolean;
  readonly isReplicated: boolean;
  readonly electsLeader: boolean;
  readonly hasLargeWrites: boolean;
  /** The first keeps the data. Empty if the service has only one, without a name. */
  readonly groups: readonly Pick<NodeGroup, 'name' | 'nodes' | 'electionTimeout'>[];
  /** The nodes that a step may name. */
  readonly nodes: readonly NodeId[];
  /** The nemeses that may crash a replica, and those that may damage its files. */
  readonly crashes: readonly Crash[];
  readonly damages: readonly Damage[];
  /** The hooks that a step may call at a replica, except those for membership. */
  readonly hooks: readonly string[];
  /** How often each of those has succeeded in the earlier trials. */
  readonly earlierCalls: Readonly<Record<string, number>>;
  /** The number of nodes that an upgrade has to reach. */
  readonly upgradedNodes: number;
  readonly toleratesRollback: boolean;
  /** The number of nodes that a rolling restart has to reach. */
  readonly stoppedNodes: number;
  /** Whether a node of a rolling restart can be recreated. */
  readonly recreates: boolean;
  /** The processes of the nodes that had several when the search began. */
  readonly processes: readonly Omit<NodeProcess, 'id'>[];
  readonly tolerates: readonly Tolerance[];
  /** The witnesses that a pass needs, and that a round can bring about. */
  readonly wanted: readonly Wanted[];
  /** What the earlier trials of the search have done. */
  readonly tried: Tried;
}

export function abilitiesOf(
  controls: StepControls,
  generation: Generation,
  processes: Abilities['processes'],
): Abilities {
  const { can, activities } = controls.cluster;
  const { replicas, faults } = generation;
  const crashes = crashField.options.filter((by) => replicas?.crashes().includes(by) && canInject(controls, by));
  const damages = replicas?.damages ?? [];
  const hooks = (replicas?.hooks ?? []).filter((name) => !['leave', 'addLearner', 'join'].includes(name));
  const upgradedNodes = nodesToUpgrade(controls, generation).length;
  const stoppedNodes = nodesToStop(controls, generation).length;
  const isReplicated = replicas !== undefined && can.has('cut');
  const { tried = {} } = controls.soFar().header.changed ?? {};
  const hasLeaders =
    replicas?.failsOverWithin !== undefined || (replicas?.electsLeader === true && reportsLeaders(controls.soFar()));
  const known: Omit<Abilities, 'moves' | 'unmetNeeds' | 'wanted'> = {
    reactsWithinMs: generation.reactsWithin / 1e6,
    rate: generation.rate,
    hasBackgroundHooks: generation.hooks.length > 0,
    triggers: ['time', 'acknowledgement', ...(hasLeaders ? (['leader'] as const) : []), ...(activities?.kinds ?? [])],
    faults: groupsOf(faults, ({ kind }) => kind).flatMap((ofKind) =>
      ofKind.map((fault, choice) => {
        const { kind, restarts = false, endsRun = false, hitsPrimary = false } = fault;
        return { kind, choice, restarts, endsRun, hitsAll: isOfAll(fault, controls), hitsPrimary };
      }),
    ),
    hasLastingFaults: generation.hasLastingFaults === true,
    needsSingleFaults: isReplicated && (!replicas.electsLeader || generation.needsSingleFaults === true),
    hasBackends: (generation.backends ?? []).length > 0,
    isReplicated,
    electsLeader: replicas?.electsLeader === true,
    hasLargeWrites: replicas?.writeLarge !== undefined,
    groups: replicas?.groups ?? [],
    nodes: controls.cluster.nodes,
    crashes,
    damages,
    hooks,
    earlierCalls: Object.fromEntries(
      hooks.map((name) => [name, tried.hooks?.[generation.actionOfHook?.(name) ?? name] ?? 0]),
    ),
    upgradedNodes,
    toleratesRollback: controls.cluster.redeployment?.toleratesRollback === true,
    stoppedNodes,
    recreates: nodesToRecreate(controls, generation).length > 0,
    processes,
    tolerates: generation.tolerates ?? [],
    tried,
  };
  const subject = { ...known, controls, generation };
  const unmetNeeds = new Map(moves.map(({ name, needs }) => [name, needs.filter((need) => !need.isMet(subject))]));
  const possible = [...unmetNeeds].flatMap(([name, unmet]) => (unmet.length === 0 ? name : []));
  const wanted = wantedBy(controls, generation).filter(
    ({ means }) => means.do !== 'move' || possible.includes(means.move.do),
  );
  return { ...known, moves: possible, unmetNeeds, wanted };
}
