/** How the search puts the optional operations and promises of a consensus group to the test. */

import type { History, NodeId, Operation } from '#harness/core/model/types';
import { leaderAt } from '../../lib/timeline.ts';
import type { FaultChoice } from '../../search/faults.ts';
import { type Aim, measuredUnder, untested } from '../../search/witnesses/aims.ts';
import { type Call, hookOutcomesIn, operationCall } from '../../search/witnesses/calls.ts';
import { injected, isOk } from '../parts/history.ts';
import type { Transfers } from './faults.ts';
import type { Promises } from './options.ts';
import { settlingTimeouts } from './rules/periods.ts';
import { jitterLinks, loseLeader, rejoinFollower } from './scenarios/election-storm.ts';
import type { Group } from './scenarios/group.ts';
import { strandLeader } from './scenarios/split-brain.ts';

/** The promises that hold only for a single fault on a healthy group, each with the steps of the scenario that is about it. */
const timedPromises = [
  { promise: 'failoverWithin', kind: 'lost-leader', steps: loseLeader, lack: 'no healthy group lost its leader' },
  { promise: 'stepDownWithin', kind: 'stranded-leader', steps: strandLeader, lack: 'no leader was cut off' },
  {
    promise: 'stableLeader',
    kind: 'rejoining-follower',
    steps: rejoinFollower,
    lack: 'no follower of a healthy group was cut off',
  },
  {
    promise: 'toleratedDelay',
    kind: 'jitter',
    steps: jitterLinks,
    lack: 'the links of a healthy group were never slow',
  },
] as const;

const madeBy = (promises: Promises): (typeof timedPromises)[number][] =>
  timedPromises.filter(({ promise }) => promises[promise]);

export const faultsOfPromises = (group: Group, transfers: Transfers): FaultChoice[] =>
  madeBy(group.promises).map(({ kind, steps }) => ({
    kind,
    inject: () =>
      transfers.suspendedFor(async () => {
        await group.wait(settlingTimeouts);
        await steps(group);
        return undefined;
      }),
  }));

export const aimsOf = (group: Group): Aim[] =>
  madeBy(group.promises).map(({ promise, kind, lack }) => {
    const aim = measuredUnder(group, promise, kind, lack);
    // A leader that steps down at once leaves nothing to measure.
    return promise === 'stepDownWithin'
      ? { ...aim, isSeenIn: (history) => aim.isSeenIn(history) || hasSteppedDown(history) }
      : aim;
  });

function hasSteppedDown(history: History): boolean {
  return injected(history, 'partition').some(({ from, until, nodes }) => {
    const leader = leaderAt(history, from);
    const samples = history.observations.filter(({ at, node }) => node === leader && from < at && at < until);
    return leader !== undefined && nodes.includes(leader) && samples.some(({ leads }) => leads === undefined);
  });
}

export function callsOf(group: Group): Call[] {
  const { send, commit, has, promises } = group;
  let lists = 0;
  const newList = (): string => `t${++lists}`;
  const calls: Call[] = [
    operationCall('cas', async (node) => {
      const { key = '', input } = await commit();
      // Both must be tried: the first must be refused, and the second must store its value.
      await send({ action: 'cas', key, input: [Number(input) + 1, -1], node });
      await send({ action: 'cas', key, input: [input, 0], node });
    }),
    operationCall(
      'delete',
      async (node) => send({ action: 'write', key: (await commit()).key ?? '', input: null, node }),
      isDelete,
    ),
    operationCall('append', (node) => send({ action: 'append', key: newList(), input: lists, node })),
    operationCall('list', (node) => send({ action: 'list', key: `t${lists}`, input: null, node })),
  ];
  return [...calls.filter(({ name }) => has(name)), ...(promises.deduplicates ? [repeatedWrite(group)] : [])];
}

const isDelete = ({ action, input }: Operation): boolean => action === 'write' && input === null;

/** As a hook, the repeat is no operation of the history. If it takes effect, the next read is a stale one. */
function repeatedWrite(group: Group): Call {
  async function attempt(node: NodeId): Promise<void> {
    const { key = '', input } = await group.commit();
    const later = await group.send({ action: 'write', key, input: Number(input) + 1, node });
    if (isOk(later)) await group.hook({ action: 'write', key, input, node });
  }
  return {
    name: 'deduplicates',
    attempt,
    isSeenIn: (history) => hookOutcomesIn(history).some(({ action, type }) => action === 'write' && type !== 'info'),
    lackIn: () => untested('deduplicates', 'no repeated write was answered'),
  };
}
