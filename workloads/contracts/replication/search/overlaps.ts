/**
 * Decides which faults of the moves may overlap, and follows the primary through them.
 *
 * With `survives`, all may. Without it, a member that has crashed may be back with less than it had, and must not be promoted. So until
 * all members agree again, either replicas crash, or the primary and what decides on failovers are disturbed.
 */

import type { StepControls } from '#harness/core/model/steps';
import type { JsonObject, NodeId } from '#harness/core/model/types';
import { survivedCrashes } from '#workloads/search/faults';
import { mayDisturbPrimary, type Promises } from '../options.ts';
import { firstClaimsOf } from '../rules/primaries.ts';
import { turmoilNote } from '../rules/turmoil.ts';
import type { ReplicaSet } from '../scenarios/replica-set.ts';
import { followTakeovers, type Routing } from './routing.ts';

export interface Overlaps {
  /** For the moves, whose faults it thereby sees. */
  readonly controls: StepControls;
  /** See `Replicas.allows`. */
  allows(node: NodeId, nemesis: string, isAlone: boolean): boolean;
  /** Stops asking the members for their roles. Resolves to whether that was going on. */
  stopFollowing(): Promise<boolean>;
  /** Call it when all members agree again. */
  reset(): void;
}

const crashes = ['kill', 'stop', 'power', 'crash-point', 'kill-process', 'disk-full'];
/** They hit all nodes, but cause no failover. */
const mildFaults = ['slow', 'reset'];

export const crashesOf = ({ survives = 'kill' }: Promises): string[] => survivedCrashes({ survives });

export const wasPrimaryReplaced = ({ soFar }: ReplicaSet): boolean => firstClaimsOf(soFar()).length > 1;

/** The nodes beside the members that may get faults. Losing what decides on failovers may cause one, so that needs `rejoins`. */
export const otherNodesOf = ({ promises, cluster, members, gateways }: ReplicaSet): readonly NodeId[] =>
  promises.rejoins ? cluster.nodes.filter((node) => !members.includes(node)) : gateways;

export function createOverlaps(set: ReplicaSet, routing: Routing): Overlaps {
  const { promises, members } = set;
  let hasReplicaCrashed = false;
  let isInTurmoil = false;
  let stop: (() => Promise<void>) | undefined;
  const isReplica = (node: string): boolean => members.includes(node) && node !== routing.primary;

  function see(nemesis: string, options: JsonObject = {}): void {
    if (mildFaults.includes(nemesis)) return;
    if (nodesNamedIn(options).every(isReplica)) {
      hasReplicaCrashed ||= crashes.includes(nemesis);
      return;
    }
    if (!isInTurmoil) set.note(turmoilNote, true);
    isInTurmoil = true;
    stop ??= followTakeovers(set, routing);
  }

  function allows(node: NodeId, nemesis: string, isAlone: boolean): boolean {
    const isCrash = crashes.includes(nemesis);
    if (isReplica(node)) return !isCrash || !isInTurmoil || promises.survives !== undefined;
    const isTarget = members.includes(node) ? mayDisturbPrimary(set) : otherNodesOf(set).includes(node);
    if (promises.survives !== undefined) return isTarget || node === 'all';
    if (!isTarget || hasReplicaCrashed) return false;
    return !isCrash || (node === routing.primary && promises.toleratesRestart === true && isAlone && !isInTurmoil);
  }

  return {
    controls: {
      ...set,
      inject(nemesis, options) {
        see(nemesis, options);
        return set.inject(nemesis, options);
      },
      tryInject(nemesis, options, deadline) {
        see(nemesis, options);
        return set.tryInject(nemesis, options, deadline);
      },
    },
    allows,
    async stopFollowing() {
      if (stop === undefined) return false;
      await stop();
      stop = undefined;
      return true;
    },
    reset() {
      if (isInTurmoil) set.note(turmoilNote, false);
      isInTurmoil = false;
      hasReplicaCrashed = false;
    },
  };
}

/** The options by which the moves aim a nemesis. */
const nodesNamedIn = ({ target, node, side, between }: JsonObject): string[] =>
  [target, node, side, between].flat().filter((one) => typeof one === 'string');
