/** Says what a survey has found, and what the tests will ask of it. */

import { visible } from '../../harness/core/measure/format.ts';
import type { FoundDatabase, Survey } from '../../harness/databases/found.ts';
import { familyNamed } from '../../targets/systems/families.ts';
import { type Accepted, groupsOf } from '../../workloads/contracts/database/options.ts';

export function overviewOf(found: Survey, accepted: Readonly<Record<string, Accepted>>): string {
  const lines = [
    ...found.databases.flatMap((database) => linesOf(database, accepted[database.name] as Accepted)),
    ...(found.jobs.length > 0 ? [`Jobs: ${found.jobs.join(', ')}.`] : []),
    ...untestedIn(found).map((text) => `Not tested: ${text}.`),
  ];
  return `\n${lines.map(visible).join('\n')}\n\n`;
}

export const untestedIn = ({ others }: Survey): string[] =>
  Object.entries(others).map(([node, why]) => `${node}, because ${why}`);

function linesOf(database: FoundDatabase, accepted: Accepted): string[] {
  const { name, product, topology, layout } = database;
  const groups = groupsOf(layout).map((group) => [group.name, group.nodes.join(', ')]);
  const rows = [...groups, ['clients', clientsOf(database)], ['accepted', describeAccepted(accepted)]];
  const width = Math.max(...rows.map(([label = '']) => label.length));
  return [`${name}: ${product}, ${topology}`, ...rows.map(([label = '', text]) => `  ${label.padEnd(width)}  ${text}`)];
}

function clientsOf({ family, layout, ports, writing }: FoundDatabase): string {
  const { gateways, writesAnywhere, leaderName, members } = layout;
  const member =
    writesAnywhere && members.length > 1
      ? 'each member'
      : `the ${members.length > 1 ? (leaderName ?? 'leader') : 'server'}`;
  const { login, tls } = ports.find(({ kind }) => kind === 'member') ?? {};
  const user = login?.user ? ` as ${login.user}` : '';
  const place = login?.database === undefined || !familyNamed(family).hasDatabases ? '' : ` in \`${login.database}\``;
  const secure = tls === undefined ? '' : `, with ${tls.identity === undefined ? '' : 'mutual '}TLS`;
  return `enter at ${gateways.length > 0 ? gateways.join(', ') : member}${user}${place}${secure}. They write ${writing}`;
}

function describeAccepted({ maxLoss, maxDowntime }: Accepted): string {
  const loss = { none: 'no lost write', any: 'any loss' }[String(maxLoss)] ?? `the loss of ${maxLoss} of writes`;
  return `${loss}, and ${maxDowntime === undefined ? 'any downtime that ends' : `${maxDowntime} of downtime`}`;
}
