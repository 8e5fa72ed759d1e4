/** How a deployment of PostgreSQL behaves, and which settings govern that. */
import { seconds } from '#harness/core/model/define';
import type { Instance, Plan, Remedy, Writes } from '#harness/databases/family';
import {
  membersAmong,
  priceOfHaste,
  priceOfReplica,
  remedyIf,
  untestedTables,
  withReplicas,
} from '../../parts/family.ts';
import { adviceOnCommits, adviceOnStandbys, adviceOnSync } from '../advice.ts';
import { weakerRole } from './commits.ts';
import { type Facts, isOn } from './describe.ts';

type Settings = Facts['settings'];

export function plan(cluster: readonly Instance<Facts>[], writes: Writes): Plan {
  const members = membersAmong(cluster);
  const primary = members.find(({ takesWrites }) => takesWrites) as Instance<Facts>;
  const { settings, ownLevels = {}, unloggedTables = [] } = primary.facts;
  const patroni = cluster.find(({ kind }) => kind === 'status');
  const usual = settings.synchronous_commit ?? 'on';
  const weaker = writes.synchronous_commit === undefined ? weakerRole(ownLevels, usual) : undefined;
  const level = writes.synchronous_commit ?? weaker?.level ?? usual;
  const asRole = weaker === undefined ? '' : `, as the role ${weaker.role} does`;
  const ofCommits = adviceOnCommits(level, writes.synchronous_commit !== undefined);
  const skipsSyncs = members.some(({ facts }) => facts.settings.fsync === 'off');
  const { advice, ...failover } = patroni
    ? underPatroni(patroni, members.length)
    : withStandbys(settings, members.length);
  return {
    ...failover,
    leaderName: 'primary',
    writesAnywhere: false,
    quorum: 1,
    hasCopies: members.length > 1,
    writing: `one row in each transaction, with \`synchronous_commit=${level}\`${asRole}`,
    ...(weaker !== undefined && { writes: { synchronous_commit: level } }),
    untestedData: untestedTables('unlogged tables, which a crash empties', unloggedTables),
    advice: {
      ...advice,
      crash: ofCommits.crash,
      power: adviceOnSync(skipsSyncs ? ['fsync'] : []),
      replication: members.length === 1 ? [] : [...(advice.replication ?? []), ...ofCommits.replication],
    },
  };
}

type Failover = Pick<Plan, 'name' | 'topology' | 'failover' | 'detectsWithin' | 'usesStore' | 'advice'>;

function withStandbys(settings: Settings, size: number): Failover {
  if (size === 1) return { topology: withReplicas(0), failover: 'none', detectsWithin: seconds(1), advice: {} };
  return {
    topology: withReplicas(size - 1),
    failover: 'manual',
    detectsWithin: seconds(1),
    advice: {
      ...adviceOnStandbys(settings.synchronous_standby_names ?? ''),
      detection: [
        { remedy: 'No setting prevents this, because nothing promotes a standby. A manager such as Patroni does.' },
      ],
    },
  };
}

function underPatroni({ product, facts: { settings } }: Instance<Facts>, size: number): Failover {
  const { ttl = '30', synchronous_mode: mode = 'false', failsafe_mode: failsafe = 'false' } = settings;
  const ofTtl = (remedy: string): Remedy => ({
    setting: { name: 'ttl', value: ttl },
    remedy: `${remedy} It must be at least 20, and \`loop_wait\` plus twice \`retry_timeout\`.`,
    price: priceOfHaste,
  });
  return {
    name: 'patroni',
    topology: `${withReplicas(size - 1)} under ${product}`,
    failover: size > 1 ? 'automatic' : 'none',
    detectsWithin: seconds(Number(ttl)),
    usesStore: true,
    advice: {
      // With it, Patroni promotes no standby that may lack a commit, whether or not the mode is strict.
      replication: remedyIf(!isOn(mode), {
        setting: { name: 'synchronous_mode', value: mode },
        remedy: 'Set it to `true`.',
        price: priceOfReplica,
      }),
      detection: [ofTtl('With a lower value, the key of a lost primary expires sooner.')],
      follower: remedyIf(
        isOn(mode),
        ofTtl('Commits wait until Patroni has replaced the synchronous standby. A lower value shortens that.'),
      ),
      coordinators: remedyIf(!isOn(failsafe), {
        setting: { name: 'failsafe_mode', value: failsafe },
        remedy:
          'Set it to `true`. The primary then goes on without its store, as long as it reaches all other members.',
      }),
    },
  };
}
