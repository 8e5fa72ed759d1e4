/** How a deployment of Kafka behaves, and which settings govern that. */
import { counted } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { Instance, Plan, Remedy, Writes } from '#harness/databases/family';
import { adviceOnTimeout, membersAmong, priceOfReplica, remedyIf, tooFewVoters } from '../../parts/family.ts';
import { adviceOnReplication, adviceOnSync } from '../advice.ts';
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
  const isCombined = settings['process.roles']?.includes('controller') === true;
  const voters = isCombined ? settings['controller.quorum.voters']?.split(',').filter(Boolean).length || size : 0;
  const lacksVoters = size > 1 && isCombined && voters < 3;
  const ofAcks = remedyIf(writes.acks === '1', {
    remedy: 'No setting of the server prevents this. Have the application write with `acks=all`.',
    price: priceOfReplica,
  });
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
  const waiting =
    size === 1 ? [] : [lacksVoters ? tooFewVoters : needsAll ? ofSpare : adviceOnTimeout(timeout.name, timeout.value)];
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
      // The topic's own setting counts.
      power: adviceOnSync(settings['flush.messages'] ?? settings['log.flush.interval.messages']),
      replication: replicas === 1 ? [] : [...ofAcks, ...adviceOnReplication((name) => settings[name])],
      detection: size > 1 && replicas === 1 ? [ofFactor] : waiting,
      follower: waiting,
      coldStart: remedyIf(!settings['process.roles'] && brokers.some(({ restarts }) => !restarts), {
        setting: { name: 'restart', value: '' },
        remedy:
          'A broker exits if ZooKeeper still has the session of its last start. Give the service `restart: on-failure`.',
      }),
    },
  };
}
