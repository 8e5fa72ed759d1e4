/** How the search puts the optional operations, promises and hooks of a primary and its replicas to the test. */

import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { releaseChangesAt } from '#harness/core/search/lasting';
import type { FaultChoice } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { type Aim, type Means, type RestartOfEach, untested } from '../../search/witnesses/aims.ts';
import { hookSucceeded, operationCall, operationSucceeded } from '../../search/witnesses/calls.ts';
import { type Injected, injected } from '../parts/history.ts';
import { never } from '../parts/intervals.ts';
import { faultsOfPrimaries, firstClaimsOf, primaryAt } from './rules/primaries.ts';
import { isInTurmoil } from './rules/turmoil.ts';
import { spareOutagesOf } from './rules/write-pause.ts';
import type { ReplicaSet } from './scenarios/replica-set.ts';

/** The order of the choices of the fault `failover`. */
export const lossesOfPrimary = ['kill', 'partition'] as const;

/** The fault during which another shard gets writes. */
export const shardOutage = 'failover-beside-others';

/** @param entry where a write goes now */
export function promiseTestsOf(
  set: ReplicaSet,
  faults: readonly FaultChoice[],
  entry: () => NodeId,
): Required<Pick<Generation, 'calls' | 'aims' | 'restartOfEach' | 'remarks'>> {
  const { has, promises } = set;
  const hasFault = (kind: string): boolean => faults.some((choice) => choice.kind === kind);
  const ofFailover = [
    ...(['failoverWithin', 'fenced'] as const).filter((name) => promises[name]),
    ...['promote', 'writeElsewhere'].filter(has),
  ];
  const needsRestart = promises.rejoins === true;
  const aims = [
    ...(promises.maxWritePause === undefined ? [] : [{ ...spareReplica(set, promises.maxWritePause), needsRestart }]),
    ...(hasFault('restart') ? [restartOfPrimary(set)] : []),
    ...[
      ...(hasFault('switchover') ? [{ ...hookSucceeded('switchover'), means: faultOf('switchover') }] : []),
      ...(hasFault('failover') ? failovers(set) : []),
      ...(hasFault(shardOutage) ? [writesElsewhere] : []),
    ].map((aim) => ({ ...aim, needsRestart, isLasting: !promises.rejoins })),
  ];
  async function deleteKey(): Promise<void> {
    const { key = '' } = await set.change(entry(), set.newKey(), false);
    await set.send({ action: 'write', key, input: null, node: entry() });
  }
  return {
    calls: has('delete') ? [operationCall('delete', deleteKey, isDelete)] : [],
    aims,
    restartOfEach: needsRestart ? restartOfEach(set) : undefined,
    remarks: (hasFault('failover') ? [] : ofFailover).map(
      (name) => `only the scripted scenarios test \`${name}\`, because a former primary has no way to rejoin`,
    ),
  };
}

const isDelete = ({ action, input }: Operation): boolean => action === 'write' && input === null;

const faultOf = (kind: string): Means => ({ do: 'fault', kind });

const writesElsewhere: Aim = { ...operationSucceeded('writeElsewhere'), means: faultOf(shardOutage) };

/** Each replica restarts, and one of them then takes over from a killed primary. */
function restartOfEach({ members }: ReplicaSet): RestartOfEach {
  const after = members.slice(1).map((_, choice): Means => ({ do: 'fault', kind: 'kill', choice }));
  function completedIn(history: History): Nanos {
    const kills = injected(history, 'kill');
    return Math.max(...members.map((member) => kills.find(({ nodes }) => nodes.includes(member))?.until ?? never));
  }
  return {
    name: 'restart of each member',
    means: { do: 'fault', kind: 'failover', choice: 0, after },
    completedIn,
    isSeenIn: (history) => completedIn(history) < never,
    lackIn: () => 'not each member was restarted',
  };
}

const spareReplica = (set: ReplicaSet, longestPause: Nanos): Aim => ({
  name: 'maxWritePause',
  means: faultOf('partition'),
  // Faults before this part of the history decide which writes the rule counts.
  isSeenIn: (history) =>
    spareOutagesOf(set.soFar(), set).some(({ faults, writes: [first, ...later] }) =>
      faults.some(
        ({ id, from, until }) =>
          first !== undefined &&
          history.faults.some((fault) => fault.id === id) &&
          later.some(({ calledAt }) => Math.max(from, first.calledAt) + longestPause < calledAt && calledAt < until),
      ),
    ),
  lackIn: () => untested('maxWritePause', 'no spare node was away for that long while clients wrote'),
});

const restartOfPrimary = (set: ReplicaSet): Aim => ({
  name: 'toleratesRestart',
  means: faultOf('restart'),
  isSeenIn: (history) =>
    lossesIn(set, history).some(
      ({ nemesis, nodes, wasReplaced }) => nemesis === 'kill' && nodes.length === 1 && !wasReplaced,
    ),
  lackIn: () => untested('toleratesRestart', 'no primary was killed alone and restarted before a failover'),
});

/** `maxLoss`, `failoverWithin`, `fenced`, `rejoins` and the hooks `promote` and `rejoin` are all about these two. */
const failovers = (set: ReplicaSet): Aim[] =>
  lossesOfPrimary.map((nemesis, choice) => ({
    name: `failover after ${nemesis}`,
    means: { do: 'fault', kind: 'failover', choice },
    isSeenIn: (history) => hasFailedOver(set, history, nemesis),
    lackIn: () =>
      nemesis === 'kill'
        ? untested(
            set.promises.failoverWithin ? 'failoverWithin' : 'maxLoss',
            'no replica took over from a killed primary',
          )
        : untested(set.promises.fenced ? 'fenced' : 'maxLoss', 'no replica took over from a primary that was cut off'),
  }));

/** A failover in a turmoil is not timed, and so tests less. */
const hasFailedOver = (set: ReplicaSet, history: History, nemesis: string): boolean =>
  lossesIn(set, history).some(
    (loss) => loss.nemesis === nemesis && loss.wasReplaced && !isInTurmoil(set.soFar(), loss.from),
  );

interface LossOfPrimary extends Injected {
  /** Another member led before the fault ended. */
  readonly wasReplaced: boolean;
}

/** The faults of primaries in a part of the history. The primary may have been found before that part. */
function lossesIn({ soFar, promises }: ReplicaSet, part: History): LossOfPrimary[] {
  const whole = soFar();
  const claims = firstClaimsOf(whole);
  return faultsOfPrimaries(whole)
    .filter((fault) => part.faults.some(({ id }) => id === fault.id))
    .filter(({ primary, from }) => !(promises.rejoins && isLeftOutOfUpgrade(whole, primary, from)))
    .map((fault) => ({ ...fault, wasReplaced: primaryAt(claims, fault.until) !== fault.primary }));
}

/** An upgrade may spare the primary, which can rejoin and lead again. Its loss then says little about the new release. */
function isLeftOutOfUpgrade(history: History, node: NodeId, at: Nanos): boolean {
  const changes = releaseChangesAt(history, at);
  return !changes.get(node)?.isNew && changes.values().some(({ isNew }) => isNew);
}
