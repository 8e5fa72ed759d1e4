/** What a server says about itself and its peers. */
import { errorMessage } from '#harness/core/util/errors';
import {
  DatabaseRefused,
  type Described,
  type Description,
  type Endpoint,
  LoginRefused,
  ownName,
} from '#harness/databases/family';
import { gapOfCount, gapOfLeaders, using } from '../../parts/family.ts';
import { type Database, groupOf, ifAnswered, isPrimary, open, sourceOf, valuesOf } from './session.ts';

export interface Facts {
  /** Its variables and its status, by names in lower case. */
  readonly values: Readonly<Record<string, string>>;
  readonly replication: 'asynchronous' | 'galera' | 'group';
  /** Whether it has joined its cluster, or follows its source. */
  readonly isAttached: boolean;
  /** The members of its cluster, as it knows them. 0 with replicas. */
  readonly size: number;
  /** The application's tables whose engine has no transactions, such as MyISAM and MEMORY. */
  readonly fragileTables: readonly string[];
}

type Peers = Pick<Facts, 'replication' | 'isAttached' | 'size'> & { readonly clusterKeys: string[] };

export const describe = (endpoint: Endpoint): Promise<Description<Facts>> =>
  using(open(endpoint).catch(refuse), ({ close }) => close(), describeServer);

const refusals = [
  'ER_ACCESS_DENIED',
  'ER_HOST_NOT_PRIVILEGED',
  'ER_SECURE_TRANSPORT_REQUIRED',
  'HANDSHAKE_',
  'ER_ACCOUNT_HAS_BEEN_LOCKED',
];
const refusalsOfDatabase = ['ER_BAD_DB_ERROR', 'ER_DBACCESS_DENIED_ERROR'];

function refuse(error: unknown): never {
  const code = String(Object(error).code);
  if (refusalsOfDatabase.includes(code)) throw new DatabaseRefused(errorMessage(error));
  throw refusals.some((start) => code.startsWith(start)) ? new LoginRefused(errorMessage(error)) : error;
}

async function describeServer(database: Database): Promise<Description<Facts>> {
  const values = { ...(await valuesOf(database, 'global variables')), ...(await valuesOf(database, 'global status')) };
  const { version = '', hostname, port } = values;
  const { clusterKeys, ...facts } = await peersOf(database, values);
  return {
    product: `${version.includes('MariaDB') ? 'MariaDB' : 'MySQL'} ${version.split('-')[0]}`,
    kind: 'member',
    id: `${hostname} ${port}`,
    clusterKeys,
    takesWrites: await isPrimary(database),
    facts: { values, ...facts, fragileTables: await fragileTablesOf(database) },
  };
}

/** The table of the tests is left out, because they do test it. A compatible server may lack these views. */
async function fragileTablesOf({ query }: Database): Promise<string[]> {
  const rows = await query(`select table_name as name from information_schema.tables
    where table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema') and table_name <> '${ownName}'
      and engine in (select engine from information_schema.engines where transactions = 'NO')
    order by table_name`).catch(ifAnswered);
  return rows.flatMap(({ name }) => name ?? []);
}

async function peersOf(database: Database, values: Facts['values']): Promise<Peers> {
  if (values.wsrep_on === 'ON' && Number(values.wsrep_cluster_size) > 0) {
    return {
      replication: 'galera',
      isAttached: values.wsrep_local_state_comment === 'Synced',
      size: Number(values.wsrep_cluster_size),
      clusterKeys: [values.wsrep_cluster_state_uuid ?? ''],
    };
  }
  if (values.group_replication_group_name) {
    const online = (await groupOf(database)).filter(({ state }) => state === 'ONLINE');
    const isAttached = online.some(({ isOwn }) => isOwn === '1');
    return {
      replication: 'group',
      isAttached,
      size: online.length,
      clusterKeys: [values.group_replication_group_name],
    };
  }
  const source = await sourceOf(database);
  const processes = await database.query('show processlist');
  // MariaDB has only numbers, and all servers that replicate nothing have the same.
  const isFollowed = processes.some(({ Command }) => Command?.startsWith('Binlog Dump'));
  const own = values.server_uuid ?? (isFollowed ? values.server_id : undefined);
  return {
    replication: 'asynchronous',
    isAttached: source === undefined || (source.Replica_IO_Running === 'Yes' && source.Replica_SQL_Running === 'Yes'),
    size: 0,
    clusterKeys: [own, source?.Source_UUID || source?.Source_Server_Id].flatMap((key) => (key ? `source ${key}` : [])),
  };
}

/**
 * A variable of the source's side of semi-synchronous replication, in the spelling of this server. Without the plugin it has neither,
 * but since MySQL 8.0.26 it has the new words elsewhere.
 */
export function semiSyncName(values: Facts['values'], what: string): string {
  const hasOldWords = `rpl_semi_sync_master_${what}` in values || !('replica_net_timeout' in values);
  return `rpl_semi_sync_${hasOldWords ? 'master' : 'source'}_${what}`;
}

export function findGap(members: readonly Described<Facts>[]): string | undefined {
  const detached = members.find(({ facts }) => !facts.isAttached);
  if (detached !== undefined) return `${detached.node} does not replicate`;
  const { replication, size = 0 } = members[0]?.facts ?? {};
  // An arbitrator of Galera counts too, and takes no clients.
  if (replication === 'galera') return members.length > size ? gapOfCount(members, size) : undefined;
  if (replication === 'group') return gapOfCount(members, size);
  const primaries = members.filter(({ takesWrites }) => takesWrites);
  return gapOfLeaders(primaries, 'primary');
}
