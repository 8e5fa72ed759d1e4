/** How the search puts the optional operations, promises and hooks of a primary and its replicas to the test. */

import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { FaultChoice } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { type Aim, type Means, untested } from '../../search/witnesses/aims.ts';
import { hookSucceeded, operationCall, operationSucceeded } from '../../search/witnesses/calls.ts';
import { partOf } from '../../search/witnesses/periods.ts';
import { injected } from '../parts/history.ts';
import { never } from '../parts/intervals.ts';
import { faultsOfPrimaries, firstClaimsOf, primaryAt } from './rules/primaries.ts';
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
): Required<Pick<Generation, 'calls' | 'aims' | 'remarks'>> {
  const { has, promises } = set;
  const hasFault = (kind: string): boolean => faults.some((choice) => choice.kind === kind);
  const ofFailover = [
    ...(['failoverWithin', 'fenced'] as const).filter((name) => promises[name]),
    ...['promote', 'writeElsewhere'].filter(has),
  ];
  const aims = [
    ...(hasFault('restart') ? [restartOfPrimary] : []),
    ...(has('delete') && promises.rejoins ? [deleteAfterRestarts(set)] : []),
    ...[
      ...(hasFault('failover') ? failovers(set) : []),
      ...(hasFault(shardOutage) ? [writesElsewhere] : []),
      ...(hasFault('switchover') ? [{ ...hookSucceeded('switchover'), means: faultOf('switchover') }] : []),
    ].map((aim) => ({ ...aim, isLasting: !promises.rejoins })),
  ];
  async function deleteKey(): Promise<void> {
    const { key = '' } = await set.change(entry(), set.newKey(), false);
    await set.send({ action: 'write', key, input: null, node: entry() });
  }
  return {
    calls: has('delete') ? [operationCall('delete', deleteKey, isDelete)] : [],
    aims,
    remarks: (hasFault('failover') ? [] : ofFailover).map(
      (name) => `only the scripted scenarios test \`${name}\`, because a former primary has no way to rejoin`,
    ),
  };
}

const isDelete = ({ action, input }: Operation): boolean => action === 'write' && input === null;

const faultOf = (kind: string): Means => ({ do: 'fault', kind });

const writesElsewhere: Aim = { ...operationSucceeded('writeElsewhere'), means: faultOf(shardOutage) };

/** No fault hits all members at once. So each replica restarts, and one of them then takes over from a killed primary. */
function deleteAfterRestarts({ members }: ReplicaSet): Aim {
  const restarts = members.slice(1).map((_, choice): Means => ({ do: 'fault', kind: 'kill', choice }));
  const { isSeenIn } = operationSucceeded('delete', isDelete);
  return {
    name: 'delete after restarts',
    means: { do: 'call-each', after: [...restarts, { do: 'fault', kind: 'failover', choice: 0 }] },
    isSeenIn(history) {
      const kills = injected(history, 'kill');
      const restartOf = (member: NodeId): Nanos => kills.find(({ nodes }) => nodes.includes(member))?.until ?? never;
      return isSeenIn(partOf(history, { from: Math.max(...members.map(restartOf)), to: never }));
    },
    lackIn: () => 'no `delete` succeeded after each member had restarted',
  };
}

const restartOfPrimary: Aim = {
  name: 'toleratesRestart',
  means: faultOf('restart'),
  isSeenIn: (history) => faultsOfPrimaries(history).some(({ nemesis }) => nemesis === 'kill'),
  lackIn: () => untested('toleratesRestart', 'no primary was killed'),
};

/** `maxLoss`, `failoverWithin`, `fenced`, `rejoins` and the hooks `promote` and `rejoin` are all about these two. */
const failovers = ({ promises }: ReplicaSet): Aim[] =>
  lossesOfPrimary.map((nemesis, choice) => ({
    name: `failover after ${nemesis}`,
    means: { do: 'fault', kind: 'failover', choice },
    isSeenIn: (history) => hasFailedOver(history, nemesis),
    lackIn: () =>
      nemesis === 'kill'
        ? untested(promises.failoverWithin ? 'failoverWithin' : 'maxLoss', 'no replica took over from a killed primary')
        : untested(promises.fenced ? 'fenced' : 'maxLoss', 'no replica took over from a primary that was cut off'),
  }));

function hasFailedOver(history: History, nemesis: string): boolean {
  const claims = firstClaimsOf(history);
  return faultsOfPrimaries(history).some(
    (fault) => fault.nemesis === nemesis && primaryAt(claims, fault.until) !== fault.primary,
  );
}
