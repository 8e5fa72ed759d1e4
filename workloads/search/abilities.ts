/** What the promises and the world let a search do. The generator draws only from this. */

import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Tried } from '../../harness/core/model/types.ts';
import type { Move, Trigger } from '../../harness/core/search/round.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { canInject } from './faults.ts';
import type { Generation } from './generation.ts';
import { hasCrashSites } from './moves/crash-sites.ts';
import { nodesToUpgrade } from './moves/redeploy.ts';
import { nodesToStop } from './moves/roll.ts';
import { reportsLeaders } from './play/leaders.ts';
import { isOfAll } from './witnesses/aims.ts';
import { callsOf } from './witnesses/calls.ts';
import { type Wanted, wantedBy } from './witnesses/witnesses.ts';

export interface Abilities {
  readonly reactsWithinMs: number;
  /** The usual rate of the load, in operations per second. */
  readonly rate: number;
  readonly hasBackgroundHooks: boolean;
  readonly triggers: readonly Trigger['on'][];
  readonly moves: readonly Move['do'][];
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
  /** The nemeses that may crash a replica, and those that may damage its files. */
  readonly crashes: readonly string[];
  readonly damages: readonly string[];
  /** The hooks that a step may call at a replica, except those for membership. */
  readonly hooks: readonly string[];
  /** The number of nodes that an upgrade has to reach. */
  readonly upgradedNodes: number;
  readonly toleratesRollback: boolean;
  /** The number of nodes that a rolling restart has to reach. */
  readonly stoppedNodes: number;
  /** The witnesses that a pass needs, and that a round can bring about. */
  readonly wanted: readonly Wanted[];
  /** What the earlier trials of the search have done. */
  readonly tried: Tried;
}

export function abilitiesOf(controls: StepControls, generation: Generation): Abilities {
  const { can, activities } = controls.cluster;
  const { replicas, faults } = generation;
  const crashes = (replicas?.crashes() ?? []).filter((by) => by !== 'torn-write' && canInject(controls, by));
  const damages = replicas?.damages ?? [];
  const hooks = (replicas?.hooks ?? []).filter((name) => !['leave', 'addLearner', 'join'].includes(name));
  const upgradedNodes = nodesToUpgrade(controls, generation).length;
  const stoppedNodes = nodesToStop(controls, generation).length;
  const isReplicated = replicas !== undefined && can.has('cut');
  const { header } = controls.soFar();
  const isPossible: Record<Move['do'], boolean> = {
    leave: isReplicated,
    return: true,
    restart: crashes.length > 0,
    'restart-without': crashes.length > 0,
    cut: isReplicated && replicas.electsLeader,
    hold: isReplicated && can.has('hold'),
    stall: isReplicated && replicas.electsLeader && can.has('stall'),
    'lose-answers': can.has('reset') && can.has('lost-answers'),
    slow: isReplicated,
    send: isReplicated,
    silence: true,
    hook: hooks.length > 0,
    'call-each': callsOf(controls, generation).length > 0,
    'change-members': replicas?.hooks?.includes('leave') === true,
    roll: stoppedNodes > 0,
    'hang-disk': isReplicated && replicas.electsLeader && can.has('disk-slow'),
    flood: isReplicated && replicas.floodAt !== undefined,
    upgrade: upgradedNodes > 0,
    damage: damages.length > 0,
    'crash-at-site': hasCrashSites(controls, generation.crashes),
    fault: faults.length > 0,
  };
  const hasLeaders = replicas?.electsLeader === true && reportsLeaders(controls.soFar());
  return {
    reactsWithinMs: generation.reactsWithin / 1e6,
    rate: generation.rate,
    hasBackgroundHooks: generation.hooks.length > 0,
    triggers: ['time', 'acknowledgement', ...(hasLeaders ? (['leader'] as const) : []), ...(activities?.kinds ?? [])],
    moves: (Object.keys(isPossible) as Move['do'][]).filter((move) => isPossible[move]),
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
    crashes,
    damages,
    hooks,
    upgradedNodes,
    toleratesRollback: controls.cluster.redeployment?.toleratesRollback === true,
    stoppedNodes,
    wanted: wantedBy(controls, generation),
    tried: header.changed?.tried ?? {},
  };
}
