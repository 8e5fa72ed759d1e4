/** How a deployment of Redis behaves, and which settings govern that. */
import { counted } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Instance, Plan, Remedy, Writes } from '#harness/databases/family';
import { adviceOnTimeout, membersAmong, remedyIf, withReplicas } from '../../parts/family.ts';
import { adviceOnLog, adviceOnReplication, adviceOnSync } from '../advice.ts';
import type { Facts } from './describe.ts';

type Server = Instance<Facts>;
type Failover = Pick<Plan, 'topology' | 'failover' | 'detectsWithin' | 'coordinators'> &
  Pick<Plan['advice'], 'detection'>;

export function plan(cluster: readonly Server[], writes: Writes): Plan {
  const members = membersAmong(cluster);
  const sentinels = cluster.filter(({ kind }) => kind === 'router');
  const primary = members.find(({ takesWrites }) => takesWrites) as Server;
  const { detection = [], ...failover } = failoverOf(primary, members, sentinels[0]);
  const ofAddresses = adviceOnAddresses(sentinels);
  const needed = Math.max(Number(primary.facts.settings['min-replicas-to-write'] ?? 0), Number(writes.wait ?? 0));
  return {
    ...failover,
    ...(primary.product.startsWith('Valkey') && { name: 'valkey' }),
    leaderName: 'primary',
    writesAnywhere: false,
    quorum: 1,
    hasCopies: members.length > 1,
    writing: writes.wait === undefined ? 'with `SADD`, without `WAIT`' : `with \`SADD\` and \`WAIT ${writes.wait}\``,
    advice: {
      crash: adviceOnLog(members.every(({ facts }) => facts.info.aof_enabled !== '0')),
      power: members.flatMap(({ facts }) => adviceOnSync(facts.settings.appendfsync ?? 'always')).slice(0, 1),
      // Without a failover, only a restart loses writes.
      replication: members.length > 1 && ofAddresses.length === 0 ? adviceOnLag(primary, writes) : [],
      detection: ofAddresses.length > 0 ? ofAddresses : detection,
      promotion: adviceOnPromotion(members),
      follower: remedyIf(needed >= members.length - 1, {
        ...(writes.wait === undefined && { setting: { name: 'min-replicas-to-write', value: String(needed) } }),
        remedy: 'Each write needs all replicas. Add one to spare.',
      }),
    },
  };
}

function failoverOf(primary: Server, members: readonly Server[], sentinel: Server | undefined): Failover {
  const timeout = (name: string, value = '15000'): Pick<Failover, 'detectsWithin' | 'detection'> => ({
    detectsWithin: milliseconds(Number(value)),
    detection: [adviceOnTimeout(name, value)],
  });
  const { info, settings } = primary.facts;
  if (info.cluster_enabled === '1') {
    const shards = Number(info.cluster_size);
    const topology = `a cluster of ${counted(shards, 'primary', 'primaries')} and ${counted(members.length - shards, 'replica')}`;
    const detection = [
      { remedy: 'No setting prevents this. A failover needs three primaries, and a replica for each.' },
    ];
    return members.length >= 2 * shards && shards >= 3
      ? { topology, failover: 'automatic', ...timeout('cluster-node-timeout', settings['cluster-node-timeout']) }
      : { topology, failover: 'none', detectsWithin: seconds(5), detection };
  }
  const topology = withReplicas(members.length - 1);
  if (members.length === 1) return { topology, failover: 'none', detectsWithin: seconds(1) };
  if (sentinel === undefined) {
    const detection = [
      { remedy: 'No setting prevents this, because nothing promotes a replica. Add three Sentinels.' },
    ];
    return { topology, failover: 'manual', detectsWithin: seconds(1), detection };
  }
  const { quorum, 'down-after-milliseconds': downAfter, 'num-other-sentinels': others } = sentinel.facts.settings;
  const majority = Math.floor((Number(others) + 1) / 2) + 1;
  return {
    topology,
    failover: 'automatic',
    coordinators: { name: 'Sentinel', quorum: Math.max(Number(quorum), majority) },
    ...timeout('down-after-milliseconds', downAfter),
  };
}

const adviceOnLag = ({ facts: { settings } }: Server, { wait }: Writes): Remedy[] =>
  wait === undefined
    ? adviceOnReplication((name) => settings[name], '--writes wait=1')
    : [{ remedy: 'No setting prevents this: a replica that lacks a write can be promoted.' }];

function adviceOnAddresses(sentinels: readonly Server[]): Remedy[] {
  const [value = ''] = sentinels.flatMap(({ facts }) => facts.unreachable ?? []);
  return remedyIf(value !== '', {
    setting: { name: 'announce-ip', value },
    remedy:
      'The Sentinels do not reach each other there, so they cannot agree on a failover. Remove it and `announce-port`, or have each announce its own container.',
  });
}

/** Sentinel has a promoted replica rewrite its file. A flag outlives that. */
function adviceOnPromotion(members: readonly Server[]): Remedy[] {
  const replica = members.find(
    ({ takesWrites, facts, commands }) =>
      !takesWrites &&
      (facts.info.config_file === '' || commands.some((command) => /--(replica|slave)of/.test(command))),
  );
  if (replica === undefined) return [];
  const { master_host: host, master_port: port } = replica.facts.info;
  return [
    {
      setting: { name: 'replicaof', value: `${host} ${port}`, spellings: ['slaveof'] },
      remedy:
        'It is a flag, so a promoted replica is a replica again after a restart, and no primary is left. Move it into a writable file on the volume, where Sentinel can have it removed.',
    },
  ];
}
