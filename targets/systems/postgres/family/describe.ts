/** What a server says about itself, and what its Patroni does. */
import type { Client } from 'pg';
import { errorMessage } from '#harness/core/util/errors';
import {
  DatabaseRefused,
  type Described,
  type Description,
  type Endpoint,
  LoginRefused,
} from '#harness/databases/family';
import { jsonIn, openHttp } from '#harness/databases/wire';
import { gapOfCount, gapOfLeaders, membersAmong, using } from '../../parts/family.ts';
import { close, open } from '../connection.ts';

export interface Facts {
  /** Those of the server, or Patroni's own. */
  readonly settings: Readonly<Record<string, string>>;
  /** Whether a standby gets the log of its primary. */
  readonly isReceiving?: boolean;
  /** The values of `synchronous_commit` that logins have for themselves in this database, by role. */
  readonly ownLevels?: Readonly<Record<string, string>>;
  readonly unloggedTables?: readonly string[];
  /** Those of the members, as Patroni has them in its store. */
  readonly roles?: readonly string[];
}

const askedSettings = ['server_version', 'fsync', 'synchronous_commit', 'synchronous_standby_names'];

/** A role's value for one database goes before its value for all. */
const ownLevelsAsJson = `(select json_object_agg(rolname, split_part(setting, '=', 2) order by setdatabase)::text
  from pg_db_role_setting join pg_roles on pg_roles.oid = setrole, unnest(setconfig) as setting
  where rolcanlogin and setting like 'synchronous_commit=%'
    and setdatabase in (0, (select oid from pg_database where datname = current_database())))`;

const unloggedTablesAsJson = `(select json_agg(relname order by relname)::text
  from pg_class where relkind = 'r' and relpersistence = 'u')`;

export const describe = (endpoint: Endpoint): Promise<Description<Facts>> =>
  endpoint.protocol === 'patroni'
    ? describePatroni(endpoint)
    : using(open(endpoint).catch(refuse), close, (client) => describeServer(client, endpoint));

/** PgBouncer gives all its errors one code, and the driver's own have none. */
function refuse(error: unknown): never {
  const [code, message] = [String(Object(error).code), errorMessage(error)];
  if (['3D000', '42501'].includes(code) || /pg_hba|no such database/.test(message)) throw new DatabaseRefused(message);
  throw code.startsWith('28') || /password|auth|no such user|SSL|certificate/i.test(message)
    ? new LoginRefused(message)
    : error;
}

async function describeServer(client: Client, { port }: Endpoint): Promise<Description<Facts>> {
  const evaluate = async (expression: string): Promise<string> =>
    String((await client.query<{ value: unknown }>(`select ${expression} as value`)).rows[0]?.value);
  // A compatible server may lack a function.
  const ifKnown = (expression: string): Promise<string | undefined> => evaluate(expression).catch(() => undefined);
  const settings: Record<string, string> = {};
  for (const name of askedSettings) settings[name] = (await ifKnown(`current_setting('${name}')`)) ?? '';
  const cluster = await ifKnown('(select system_identifier from pg_control_system())');
  return {
    product: `PostgreSQL ${settings.server_version?.split(' ')[0]}`,
    kind: 'member',
    id: (await ifKnown('pg_postmaster_start_time()::text')) ?? `port ${port}`,
    clusterKeys: cluster === undefined ? [] : [cluster],
    takesWrites: (await evaluate('pg_is_in_recovery()')) === 'false',
    facts: {
      settings,
      isReceiving: (await ifKnown('exists (select from pg_stat_wal_receiver)')) === 'true',
      ownLevels: JSON.parse((await ifKnown(ownLevelsAsJson)) ?? 'null') ?? {},
      unloggedTables: JSON.parse((await ifKnown(unloggedTablesAsJson)) ?? 'null') ?? [],
    },
  };
}

interface PatroniStatus {
  readonly patroni: { readonly version: string; readonly scope: string; readonly name?: string };
  readonly database_system_identifier?: string;
  readonly postmaster_start_time?: string;
}

async function describePatroni(endpoint: Endpoint): Promise<Description<Facts>> {
  const http = openHttp(endpoint);
  try {
    // Its status is 503 while PostgreSQL does not run.
    const status = JSON.parse((await http.send('GET', '/patroni')).text) as PatroniStatus;
    const config = jsonIn<object>(await http.send('GET', '/config'));
    const { members } = jsonIn<{ members: readonly { role: string }[] }>(await http.send('GET', '/cluster'));
    const { version, scope, name = status.postmaster_start_time } = status.patroni;
    return {
      product: `Patroni ${version}`,
      kind: 'status',
      id: `Patroni ${scope} ${name}`,
      clusterKeys: [`Patroni ${scope}`, status.database_system_identifier ?? []].flat(),
      takesWrites: false,
      facts: {
        settings: Object.fromEntries(Object.entries(config).map(([key, value]) => [key, String(value)])),
        roles: members.map(({ role }) => role),
      },
    };
  } finally {
    http.close();
  }
}

export const isOn = (value: string | undefined): boolean => /^(true|on|yes|1|quorum)$/i.test(value ?? '');

export function findGap(cluster: readonly Described<Facts>[]): string | undefined {
  const members = membersAmong(cluster);
  const primaries = members.filter(({ takesWrites }) => takesWrites);
  const detached = members.find(({ takesWrites, facts }) => !takesWrites && !facts.isReceiving);
  if (detached !== undefined) return `${detached.node} does not stream from a primary`;
  const managers = cluster.filter(({ kind }) => kind === 'status');
  const starting = managers.find(({ node }) => !members.some((member) => member.node === node));
  if (starting !== undefined) return `the PostgreSQL of ${starting.node} does not run`;
  const { settings, roles } = managers[0]?.facts ?? {};
  if (roles === undefined) return gapOfLeaders(primaries, 'primary');
  // Until then, commits are not synchronous.
  const lacksStandby =
    isOn(settings?.synchronous_mode) && members.length > 1 && !roles.some((role) => role.endsWith('_standby'));
  if (lacksStandby) return 'Patroni has not chosen a synchronous standby';
  return gapOfLeaders(primaries, 'primary') ?? gapOfCount(members, roles.length);
}
