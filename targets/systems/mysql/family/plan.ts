/** How a deployment of MySQL or MariaDB behaves, and which settings govern that. */
import { seconds } from '#harness/core/model/define';
import type { Instance, Plan, Remedy } from '#harness/databases/family';
import {
  adviceOnTimeout,
  remedyIf,
  tooFewVoters,
  untestedTables,
  votingAmong,
  withReplicas,
} from '../../parts/family.ts';
import { adviceOnReplicas, adviceOnSync } from '../advice.ts';
import { type Facts, semiSyncName } from './describe.ts';

type Server = Instance<Facts>;
type Replication = Omit<Plan, 'hasCopies' | 'writing'>;

export function plan(members: readonly Server[]): Plan {
  const primary = members.find(({ takesWrites }) => takesWrites) as Server;
  const { advice, ...replication } = kinds[primary.facts.replication](primary, members);
  const { crash, power, binaryLog } = adviceOnSync((name) => members.flatMap(({ facts }) => facts.values[name] ?? []));
  const hasReplicas = members.length > 1 && primary.facts.replication !== 'galera';
  return {
    ...(primary.product.startsWith('MariaDB') && { name: 'mariadb' }),
    ...replication,
    hasCopies: members.length > 1,
    writing: 'one row in each transaction',
    untestedData: untestedTables('tables without transactions, which a crash may damage', primary.facts.fragileTables),
    advice: { ...advice, crash, power: hasReplicas ? [...power, ...binaryLog] : power },
  };
}

const kinds: Readonly<Record<Facts['replication'], (primary: Server, members: readonly Server[]) => Replication>> = {
  asynchronous: withSource,
  galera: withGalera,
  group: withGroup,
};

function withSource({ facts: { values } }: Server, members: readonly Server[]): Replication {
  const shape = {
    topology: withReplicas(members.length - 1),
    leaderName: 'primary',
    writesAnywhere: false,
    quorum: 1,
  } as const;
  if (members.length === 1) return { ...shape, failover: 'none', detectsWithin: seconds(1), advice: {} };
  const settingOf = (what: string, otherwise: string) => {
    const name = semiSyncName(values, what);
    return { name, value: values[name] ?? otherwise };
  };
  return {
    ...shape,
    failover: 'manual',
    detectsWithin: seconds(1),
    advice: {
      ...adviceOnReplicas(settingOf('enabled', 'OFF'), settingOf('timeout', '10000')),
      detection: [
        {
          remedy:
            'No setting prevents this, because nothing promotes a replica. Galera and Group Replication need no operator.',
        },
      ],
    },
  };
}

function withGalera({ facts: { values, size } }: Server, members: readonly Server[]): Replication {
  const timeout = /evs\.suspect_timeout = (PT([\d.]+)S)/.exec(values.wsrep_provider_options ?? '') ?? [];
  const [, value = 'PT5S', length = '5'] = timeout;
  const majority = Math.floor(size / 2) + 1;
  const ofTimeout: Remedy = {
    setting: { name: 'evs.suspect_timeout', value },
    remedy:
      'Each commit waits for all members. A lower value, in `wsrep_provider_options`, gives a silent one up sooner.',
    price: 'A shorter stall then drops a member too.',
  };
  const waiting = members.length === 1 ? [] : [size > majority ? ofTimeout : tooFewVoters];
  return {
    name: 'galera',
    topology: `a Galera cluster of ${members.length}`,
    writesAnywhere: true,
    failover: size > majority && members.length > 1 ? 'automatic' : 'none',
    quorum: Math.max(1, majority - (size - members.length)),
    detectsWithin: seconds(Number(length)),
    advice: {
      detection: waiting,
      follower: waiting,
      coldStart: [
        {
          remedy:
            'No setting prevents this: when all members were down, exactly the right one must start with `--wsrep-new-cluster`, or none. Let the entry point pass that only if `grastate.dat` is missing or has `safe_to_bootstrap: 1`.',
        },
      ],
    },
  };
}

function withGroup({ facts: { values } }: Server, members: readonly Server[]): Replication {
  const name = 'group_replication_member_expel_timeout';
  const value = values[name] ?? '5';
  // It begins after 5 s without a message.
  const { leaderName: _, ...voting } = votingAmong(members, seconds(5 + Number(value)));
  const isSinglePrimary = values.group_replication_single_primary_mode !== 'OFF';
  return {
    ...voting,
    topology: `a replication group of ${members.length}`,
    ...(isSinglePrimary && { leaderName: 'primary', writesAnywhere: false }),
    advice: {
      detection: [members.length === 2 ? tooFewVoters : adviceOnTimeout(name, value)],
      follower: remedyIf(members.length === 2, tooFewVoters),
      coldStart: [
        {
          remedy:
            'No setting prevents this: when all members were down, the one with the most data must bootstrap the group.',
        },
      ],
    },
  };
}
