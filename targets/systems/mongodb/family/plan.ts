/** How a deployment of MongoDB behaves, and which settings govern that. */
import { milliseconds } from '#harness/core/model/define';
import type { Instance, Plan, Remedy, Writes } from '#harness/databases/family';
import {
  adviceOnTimeout,
  membersAmong,
  priceOfReplica,
  priceOfSync,
  remedyIf,
  tooFewVoters,
  withReplicas,
} from '../../parts/family.ts';
import type { Facts } from './describe.ts';

export function plan(cluster: readonly Instance<Facts>[], writes: Writes): Plan {
  const members = membersAmong(cluster);
  const arbiters = cluster.length - members.length;
  const { facts } = members.find(({ takesWrites }) => takesWrites) as Instance<Facts>;
  const { size, electionTimeoutMs = 10_000, majorityIsJournaled = true, defaultConcern = '1' } = facts;
  const w = writes.w ?? defaultConcern;
  const isJournaled = writes.j === undefined ? w === 'majority' && majorityIsJournaled : writes.j === 'true';
  const majority = Math.floor(cluster.length / 2) + 1;
  const failsOver = members.length > 1 && cluster.length > majority;
  const ofConcern = (price: string): Remedy =>
    writes.w === undefined
      ? {
          setting: { name: 'defaultWriteConcern', value: `w: ${w}` },
          remedy:
            "Set it to `w: 'majority'` with `setDefaultRWConcern`, or have the application ask for that. To test the latter, add `--writes w=majority`.",
          price,
        }
      : { remedy: "No setting of the server prevents this. Have the application write with `w: 'majority'`.", price };
  const ofJournal: Remedy =
    w === 'majority' && writes.j === undefined
      ? {
          setting: { name: 'writeConcernMajorityJournalDefault', value: 'false' },
          remedy: 'Set it to `true`.',
          price: priceOfSync,
        }
      : {
          remedy: `The server acknowledges a write before it is in the journal, unless the application asks for \`j: true\`. To test that, add \`--writes j=true\`.${size === 0 ? ' A replica set, even of one member, waits for the journal by default.' : ''}`,
          price: priceOfSync,
        };
  return {
    topology: withReplicas(members.length - 1),
    leaderName: 'primary',
    writesAnywhere: false,
    failover: failsOver ? 'automatic' : 'none',
    quorum: Math.max(1, majority - arbiters),
    detectsWithin: milliseconds(members.length > 1 ? electionTimeoutMs : 1000),
    hasCopies: members.length > 1,
    coordinators: { name: 'the arbiter', quorum: 0 },
    writing: `one document at a time, with \`w: ${w}\`${writes.j === undefined ? '' : ` and \`j: ${writes.j}\``}`,
    advice: {
      crash: remedyIf(
        !isJournaled,
        size > 0 && w !== 'majority' && writes.j === undefined ? ofConcern(priceOfSync) : ofJournal,
      ),
      replication: remedyIf(members.length > 1 && w !== 'majority', ofConcern(priceOfReplica)),
      detection: failsOver
        ? [adviceOnTimeout('electionTimeoutMillis', String(electionTimeoutMs))]
        : remedyIf(members.length > 1, tooFewVoters),
      follower: remedyIf(members.length === 2, {
        remedy: 'No setting prevents this: a majority needs both servers with data. Run three.',
      }),
    },
  };
}
