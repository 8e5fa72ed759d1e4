/** How a deployment of Kafka behaves, and which settings govern that. */
import { counted } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { Instance, Plan, Remedy, Writes } from '#harness/databases/family';
import { membersAmong, priceOfHaste, priceOfReplica, priceOfSync, remedyIf, tooFewVoters } from '../../parts/family.ts';
import type { Facts } from './describe.ts';

export function plan(cluster: readonly Instance<Facts>[], writes: Writes): Plan {
  const brokers = membersAmong(cluster);
  const size = new Set(brokers.map(({ node }) => node)).size;
  const { settings, hasId, partition } = (brokers[0] as Instance<Facts>).facts;
  const replicas = partition?.replicaNodes.length ?? 1;
  const setting = (name: string, otherwise: string) => ({ name, value: settings[name] ?? otherwise });
  const timeout = settings['process.roles']
    ? setting('broker.session.timeout.ms', '9000')
    : setting('zookeeper.session.timeout.ms', '18000');
  const inSync = setting('min.insync.replicas', '1');
  const flushing = setting('log.flush.interval.messages', 'unlimited');
  const isCombined = settings['process.roles']?.includes('controller') === true;
  const voters = isCombined ? settings['controller.quorum.voters']?.split(',').filter(Boolean).length || size : 0;
  const lacksVoters = size > 1 && isCombined && voters < 3;
  const ofTimeout: Remedy = {
    setting: timeout,
    remedy: 'A lower value gives a silent broker up sooner.',
    price: priceOfHaste,
  };
  const ofFactor: Remedy = {
    ...(writes.replicas === undefined && { setting: setting('default.replication.factor', '1') }),
    remedy:
      'The topic has one replica. Give it three. If the application asks for those itself, add `--writes replicas=3`.',
    price: 'Each record is then stored three times.',
  };
  const ofSpare: Remedy = {
    setting: inSync,
    remedy: 'Each write needs all replicas. Give the topic one more than this.',
  };
  const needsAll = writes.acks !== '1' && replicas > 1 && Number(inSync.value) >= replicas;
  const waiting = size === 1 ? [] : [lacksVoters ? tooFewVoters : needsAll ? ofSpare : ofTimeout];
  return {
    topology: size === 1 ? 'one broker' : `${size} brokers`,
    leaderName: 'leader',
    writesAnywhere: false,
    failover: replicas > 1 && !lacksVoters ? 'automatic' : 'none',
    quorum: isCombined ? Math.floor(size / 2) + 1 : Math.min(size, Number(inSync.value)),
    detectsWithin: milliseconds(Number(timeout.value)),
    hasCopies: replicas > 1 && hasId,
    coordinators: { name: 'the controller' },
    usesStore: !settings['process.roles'],
    writing: `with \`acks=${writes.acks ?? 'all'}\`, to a topic with ${counted(replicas, 'replica')}`,
    advice: {
      power: remedyIf(settings['flush.messages'] !== '1', {
        setting: { ...flushing, value: Number.isSafeInteger(Number(flushing.value)) ? flushing.value : 'unlimited' },
        remedy: 'Kafka relies on replicas that do not lose power together. If yours may, set it to `1`.',
        price: priceOfSync,
      }),
      replication:
        replicas === 1 ? [] : adviceOnReplication(writes, inSync, setting('unclean.leader.election.enable', 'false')),
      detection: size > 1 && replicas === 1 ? [ofFactor] : waiting,
      follower: waiting,
    },
  };
}

type Setting = NonNullable<Remedy['setting']>;

const adviceOnReplication = (writes: Writes, inSync: Setting, unclean: Setting): Remedy[] => [
  ...remedyIf(writes.acks === '1', {
    remedy: 'No setting of the server prevents this. Have the application write with `acks=all`.',
    price: priceOfReplica,
  }),
  ...remedyIf(inSync.value === '1', {
    setting: inSync,
    remedy: 'Set it to `2`, or a leader may acknowledge what only it has.',
    price: 'Writes then stop while fewer than two replicas are in sync.',
  }),
  ...remedyIf(unclean.value === 'true', {
    setting: unclean,
    remedy: 'Set it to `false`.',
    price: 'A partition then waits until a replica that was in sync is back.',
  }),
];
