/** What the definitions of the families share. */
import { describeAdvice } from '#harness/core/costs/advice';
import { counted } from '#harness/core/measure/format';
import type { ExaminedProcess } from '#harness/core/model/stack/examination';
import type { Nanos } from '#harness/core/model/types';
import { majorityAmong } from '#harness/core/search/groups';
import type { Described, Instance, Plan, Remedy, WriteOption } from '#harness/databases/family';

export const membersAmong = <Server extends Described<unknown>>(cluster: readonly Server[]): Server[] =>
  cluster.filter(({ kind }) => kind === 'member');

export const namesOf = (servers: readonly Described<unknown>[]): string =>
  servers.map(({ node }) => node).join(' and ');

const maxTablesShown = 3;

/**
 * A `Behavior.untestedData`. Empty if there are no such tables.
 *
 * @param kind such as `unlogged tables, which a crash empties`
 */
export function untestedTables(kind: string, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const more = names.length > maxTablesShown ? ` and ${names.length - maxTablesShown} more` : '';
  return [`${kind}, were not tested (${names.slice(0, maxTablesShown).join(', ')}${more})`];
}

/** Undefined if there is exactly one. */
export function gapOfLeaders(leaders: readonly Described<unknown>[], name: string): string | undefined {
  if (leaders.length === 0) return `no member is the ${name}`;
  return leaders.length > 1 ? `${namesOf(leaders)} are each a ${name}` : undefined;
}

/** Undefined if the cluster has no more members than have answered, and no fewer. */
export const gapOfCount = (members: readonly Described<unknown>[], known: number): string | undefined =>
  members.length === known
    ? undefined
    : `the cluster knows ${counted(known, 'member')}, but ${members.length} answered`;

/** Members that elect their leader by a majority, and pass writes on to it. */
export function votingAmong(
  members: readonly Described<unknown>[],
  detectsWithin: Nanos,
): Pick<Plan, 'topology' | 'leaderName' | 'writesAnywhere' | 'failover' | 'quorum' | 'detectsWithin'> {
  const quorum = majorityAmong(members.map(({ node }) => node));
  return {
    topology: members.length === 1 ? 'one server' : `a cluster of ${members.length}`,
    leaderName: 'leader',
    writesAnywhere: true,
    failover: members.length > quorum ? 'automatic' : 'none',
    quorum,
    detectsWithin,
  };
}

export const withReplicas = (count: number): string =>
  count === 0 ? 'one server' : `a primary and ${counted(count, 'replica')}`;

export const remedyIf = (applies: boolean, remedy: Remedy): Remedy[] => (applies ? [remedy] : []);

/** The same remedies as one text, for a probe of `--system-config`. */
export const asText = (remedies: readonly Remedy[]): string =>
  remedies.map(describeAdvice).join(' ') || 'No setting that pitchpole knows changes this.';

/** For the setting that says how long a silent server is waited for. */
export const adviceOnTimeout = (name: string, value: string): Remedy => ({
  setting: { name, value },
  remedy: 'A lower value gives a silent server up sooner.',
  price: priceOfHaste,
});

export const tooFewVoters: Remedy = {
  remedy: 'No setting prevents this: without one of two members, the other has no majority. Run three.',
};

export const priceOfSync = 'Each write then waits for the disk.';
export const priceOfReplica = 'Each write then waits for a replica.';
export const priceOfHaste = 'A shorter stall then causes a failover too.';

/** The part of each open file's path that the pattern's first group matches. */
export const foldersOpenIn = ({ openFiles }: ExaminedProcess, pattern: RegExp): string[] => [
  ...new Set(openFiles.flatMap((path) => pattern.exec(path)?.[1] ?? [])),
];

export const oneOf = (...values: readonly string[]): WriteOption => ({
  accepts: new RegExp(`^(${values.join('|')})$`),
  expected: `one of ${values.join(', ')}`,
});

export const count: WriteOption = { accepts: /^[1-9]\d?$/, expected: 'a number from 1 to 99' };

/** The value of `name: value` or `name = value` in one of its files. For a server that does not tell a setting. */
export function valueInFiles({ files }: Instance<unknown>, name: string): string | undefined {
  const assignment = new RegExp(`(?:^|[{,\\s])"?${RegExp.escape(name)}"?[ \\t]*[:= ][ \\t]*["']?([^\\s"',}]+)`, 'm');
  return files.map(({ text }) => assignment.exec(text.replace(/(^|\s)(#|\/\/).*/g, ''))?.[1]).find(Boolean);
}

/** Uses a connection once. */
export async function using<Connection, Result>(
  opening: Promise<Connection>,
  close: (connection: Connection) => unknown,
  use: (connection: Connection) => Promise<Result>,
): Promise<Result> {
  const connection = await opening;
  return use(connection).finally(() => close(connection));
}
