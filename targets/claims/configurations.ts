/** The server configurations that the specification prints. Stored runs with `--system-config` decide whether they work. */

import type { ConfigurationReport, StartResult } from '../../harness/core/model/configuration-report.ts';
import type { Evidence } from './evidence.ts';

/** A block of the specification. The project has only its place and its digest, by which a stored run is recognized. */
export interface PrintedFile {
  readonly name: string;
  /** The first and the last line. */
  readonly lines: readonly [number, number];
  /** A first line that the file format requires and the specification leaves out. */
  readonly header?: string;
  /** The beginning of the digest. */
  readonly sha256: string;
}

export interface PrintedConfiguration {
  readonly claim: string;
  readonly target: string;
  /** The claim is about the last file. */
  readonly files: readonly PrintedFile[];
  /** What a reader should know if the server refuses it. */
  readonly remark?: string;
}

const mysqlPrimary: PrintedFile = { name: 'my.cnf', lines: [545, 552], header: '[mysqld]', sha256: '5d62953bfb525c92' };

export const printedConfigurations: readonly PrintedConfiguration[] = [
  { claim: 'replication/mysql-primary-configuration', target: 'mysql', files: [mysqlPrimary] },
  {
    claim: 'replication/mysql-replica-configuration',
    target: 'mysql',
    files: [mysqlPrimary, { name: 'replica.cnf', lines: [554, 560], header: '[mysqld]', sha256: '4a1d1d0f7c46c1c1' }],
    remark: 'It was written for an older version of MySQL.',
  },
  {
    claim: 'replication/postgres-primary-configuration',
    target: 'postgres',
    files: [{ name: 'postgresql.conf', lines: [574, 581], sha256: '4cd2cf2f31e97b3f' }],
    remark: 'It was written for PostgreSQL 12 or older.',
  },
  {
    claim: 'replication/postgres-standby-configuration',
    target: 'postgres',
    files: [{ name: 'recovery.conf', lines: [583, 586], sha256: 'e60176dd18b277b7' }],
    remark: 'It was written for PostgreSQL 11 or older.',
  },
  {
    claim: 'consensus/etcd-configuration',
    target: 'etcd',
    files: [{ name: 'etcd.conf.yml', lines: [738, 755], sha256: '090352c3bbcd8ec6' }],
  },
  {
    claim: 'consensus/consul-configuration',
    target: 'consul',
    files: [{ name: 'consul.hcl', lines: [769, 787], sha256: '71f636dc5185d1fd' }],
  },
  {
    claim: 'cache/memcached-configuration',
    target: 'memcached',
    files: [{ name: 'memcached.conf', lines: [1044, 1055], sha256: '28886847539b1c74' }],
  },
  {
    claim: 'cache/redis-configuration',
    target: 'redis',
    files: [{ name: 'redis.conf', lines: [1090, 1124], sha256: '2cde85a069dc91b0' }],
  },
  {
    claim: 'proxy/haproxy-configuration',
    target: 'haproxy',
    files: [{ name: 'haproxy.cfg', lines: [1310, 1389], sha256: 'ab0c735571572cdf' }],
  },
  {
    claim: 'proxy/envoy-configuration',
    target: 'envoy',
    files: [{ name: 'envoy.yaml', lines: [1405, 1507], sha256: '3da555a966ca9d33' }],
  },
  {
    claim: 'proxy/nginx-configuration',
    target: 'nginx',
    files: [{ name: 'nginx.conf', lines: [1522, 1609], sha256: '92868ca633bd665d' }],
  },
];

/** The arguments of `pitchpole run`. */
export const runArguments = ({ target, files }: PrintedConfiguration): string[] => [
  `${target}/config-start`,
  ...files.flatMap(({ name }) => ['--system-config', name]),
];

function commandFor(printed: PrintedConfiguration): string {
  const extractions = printed.files.map(({ name, lines: [first, last], header }) => {
    const block = `sed -n ${first},${last}p mechanism-specifications.md`;
    return `${header === undefined ? block : `(echo '${header}'; ${block})`} > ${name}`;
  });
  return [...extractions, `npx pitchpole run ${runArguments(printed).join(' ')}`].join(' && ');
}

const isRunOf = ({ target, files }: PrintedConfiguration, report: ConfigurationReport): boolean =>
  report.target === target &&
  files.every((file) => report.files.some(({ sha256 }) => sha256.startsWith(file.sha256))) &&
  report.files.every(({ sha256 }) => files.some((file) => sha256.startsWith(file.sha256))) &&
  !report.adaptations.some(({ isAsked }) => isAsked);

const outcomes: Readonly<Record<StartResult['outcome'], string>> = {
  serves: 'starts and serves',
  refused: 'is refused by the server',
  'never-serves': 'starts but never serves',
};

/** The line of the specification that the server names, as a phrase. */
function placeOf({ files }: PrintedConfiguration, { file, line }: StartResult): string {
  const printed = files.find(({ name }) => name === file);
  if (printed === undefined || line === undefined) return '';
  return ` at line ${printed.lines[0] + line - (printed.header === undefined ? 1 : 2)}`;
}

const startsAndServes =
  (printed: PrintedConfiguration): Evidence =>
  async ({ configurations }) => {
    const command = commandFor(printed);
    const starts = configurations.filter((report) => isRunOf(printed, report)).map(({ start }) => start);
    const start = starts.at(-1);
    if (start === undefined) {
      const because = 'This requires the real server, and no run with this configuration was given (--with).';
      return { status: 'not-tried', because, command };
    }
    const { name, header } = printed.files.at(-1) as PrintedFile;
    const result = `The printed ${name} ${outcomes[start.outcome]}${placeOf(printed, start)}`;
    const because = `${result}${header === undefined ? '' : `, with ${header} added`}: ${start.message}`;
    const run = { because, command, experiment: `${name}: containers`, basis: 'containers' } as const;
    if (starts.some(({ outcome }) => outcome !== start.outcome)) {
      return { ...run, status: 'undecided', because: `The runs disagree. ${because}` };
    }
    if (start.outcome === 'serves') return { ...run, status: 'confirmed' };
    return { ...run, status: 'refuted', finding: `${result}. ${printed.remark ?? ''}`.trim() };
  };

export const configurationRows = printedConfigurations.map(
  (printed) => [printed.claim, startsAndServes(printed)] as const,
);
