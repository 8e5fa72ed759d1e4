/** How the search puts the optional operations, promises and hooks of a primary and its replicas to the test. */

import type { History, NodeId, Operation } from '#harness/core/model/types';
import type { FaultChoice } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { type Aim, type Means, untested } from '../../search/witnesses/aims.ts';
import { hookSucceeded, operationCall, operationSucceeded } from '../../search/witnesses/calls.ts';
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
