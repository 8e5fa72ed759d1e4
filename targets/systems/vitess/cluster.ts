/** Starts a keyspace with two shards. Each tablet shares its container with its MySQL server, so a fault reaches both. */
import type { System, SystemContainer } from '#harness/core/model/target';
import type { NodeId, VariantSettings } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import type { Target } from '../../catalogue/flaws.ts';
import { queryOnce, tables } from '../mysql/client.ts';
import { fromTemplate, script, untilResolved } from '../parts/shell.ts';
import { conda, dataRoot, image, mysqlOptions, mysqlPort, unprivileged } from './image.ts';

/** A cluster of n nodes has the first n. Tablets with odd numbers are in the first shard, and the others in the second. */
const allNodes = ['vtgate1', 'etcd', 'vtctld', 'vtorc', 't1', 't2', 't3', 't4', 't5', 'vtgate2'];

/** The number of nodes that a pattern needs. */
export const sizes = {
  primariesOnly: 6,
  /** With `startsUnsplit`, `t3` has all keys, and the two shards do not serve yet. */
  split: 7,
  /** Under `semi_sync`, a primary needs a replica to commit. */
  replicated: 8,
  /** So does its successor. */
  failover: 9,
  twoGateways: 10,
} as const;

export const shards = ['-80', '80-'] as const;
export const unsplit = { shard: '-', tablet: 't3' } as const;

const [webPort, etcdPort] = [15000, 2379];
export const grpcPort = 15999;
export const vtctldclient = `vtctldclient --log-format text --server vtctld:${grpcPort}`;

const roleOf = (node: NodeId): string => (/^t\d/.test(node) ? 'tablet' : node.replace(/\d/, ''));

export const roles: Target['roles'] = (count) => {
  if (count >= sizes.primariesOnly && count <= allNodes.length)
    return Object.fromEntries(allNodes.slice(0, count).map((node) => [node, roleOf(node)]));
  const hint = `Use ${sizes.replicated} to ${allNodes.length}.`;
  throw new HarnessError({ code: 'bad-usage', message: `\`vitess\` cannot run on ${count} nodes.`, hint });
};

const numberOf = (tablet: NodeId): number => Number(tablet.slice(1));

const shardOf = (tablet: NodeId, { startsUnsplit }: VariantSettings): string =>
  startsUnsplit && tablet === unsplit.tablet ? unsplit.shard : shards[numberOf(tablet) % 2 === 1 ? 0 : 1];

const server = (program: string, ...flags: readonly string[]): string =>
  [
    `${unprivileged} ${program} --port ${webPort} --config-file-not-found-handling ignore`,
    `--topo-implementation etcd2 --topo-global-server-address etcd:${etcdPort} --topo-global-root /global`,
    ...flags,
  ].join(' ');

/** A server of Vitess exits if etcd does not answer within seconds, as when all nodes restart at once. */
const untilEtcdServes = `${untilResolved(['etcd'])}
until ${conda}/bin/etcdctl --endpoints etcd:${etcdPort} endpoint health; do sleep 0.2; done`;

const running = (ports: readonly number[], after: readonly string[], ...lines: readonly string[]): SystemContainer => ({
  image: image.name,
  command: script(...lines),
  ports,
  after,
});

function tablet(node: NodeId, variant: VariantSettings): SystemContainer {
  const vttablet = server(
    'vttablet',
    // The name of a container does not resolve while it is down, and gRPC is slow to look it up again.
    `--tablet-path zone1-${numberOf(node)} --tablet-hostname $(hostname -i) --mycnf-file ${mysqlOptions}`,
    `--init-keyspace t --init-shard=${shardOf(node, variant)} --init-tablet-type replica`,
    `--grpc-port ${grpcPort} --service-map grpc-queryservice,grpc-tabletmanager,grpc-updatestream`,
    '--health-check-interval 1s --replication-connect-retry 1s --vreplication-retry-delay 1s --twopc-abandon-age 5s',
    // A copy of a few thousand rows then has as many steps as that of a large table.
    '--vstream-dynamic-packet-size=false --vstream-packet-size 32',
  );
  const lines = [
    fromTemplate(dataRoot),
    // After a restart, another process may have the ID in the lock file.
    `rm -f ${dataRoot}/*/mysql.sock{,.lock}`,
    `${unprivileged} mysqld --defaults-file=${mysqlOptions} --server-id=${numberOf(node)} &`,
    // vttablet waits only 10 s for MySQL.
    `until [ -S ${dataRoot}/*/mysql.sock ]; do kill -0 $!; sleep 0.2; done`,
    untilEtcdServes,
    `${vttablet} &`,
    'wait -n',
  ];
  return { ...running([webPort, mysqlPort], ['topology'], ...lines), memory: 768 * 1024 ** 2 };
}

const container: System['container'] = (node, nodes, variant) => {
  const role = roleOf(node);
  const inCell = (...flags: readonly string[]): string =>
    `${untilEtcdServes}\nexec ${server(role, '--cell zone1', ...flags)}`;
  switch (role) {
    case 'etcd': {
      const urls = `--listen-client-urls http://0.0.0.0:${etcdPort} --advertise-client-urls http://etcd:${etcdPort}`;
      return running([etcdPort], [], `exec etcd --data-dir /data/etcd ${urls}`);
    }
    case 'vtctld':
      return running([grpcPort], ['etcd'], inCell(`--grpc-port ${grpcPort} --service-map grpc-vtctl,grpc-vtctld`));
    case 'vtorc': {
      const vtorc = inCell(
        '--instance-poll-time 1s --remote-operation-timeout 5s --wait-replicas-timeout 10s',
        `--allow-emergency-reparent=${nodes.length >= sizes.failover}`,
      );
      return running([webPort], ['primaries'], vtorc);
    }
    case 'vtgate': {
      const vtgate = inCell(
        `--cells-to-watch zone1 --tablet-types-to-wait PRIMARY --transaction-mode ${variant.transactionMode}`,
        `--mysql-server-port ${mysqlPort} --mysql-auth-server-impl none`,
      );
      return running([mysqlPort], ['primaries'], vtgate);
    }
    default:
      return tablet(node, variant);
  }
};

const byKey = { column_vindexes: [{ column: 'k', name: 'by_md5' }] };
const vschema = {
  sharded: true,
  vindexes: { by_md5: { type: 'binary_md5' } },
  tables: { registers: byKey, members: byKey },
};

const helpers: NonNullable<System['helpers']> = (nodes, variant) => {
  const primaries = [...(variant.startsUnsplit ? [unsplit.tablet] : []), 't1', 't2'];
  const topology = [
    `AddCellInfo --root /zone1 --server-address etcd:${etcdPort} zone1`,
    `CreateKeyspace --durability-policy ${variant.durability} t`,
    // Of shards that overlap, the first one serves.
    ...primaries.map((node) => `CreateShard t/${shardOf(node, variant)}`),
    `ApplyVSchema --vschema '${JSON.stringify(vschema)}' t`,
  ].map((command) => `${vtctldclient} ${command}`);
  const elections = primaries.map(
    (node) =>
      `${vtctldclient} PlannedReparentShard t/${shardOf(node, variant)} --new-primary zone1-${numberOf(node)} --wait-replicas-timeout 60s & ${node}=$!`,
  );
  const tablets = nodes.filter((node) => roleOf(node) === 'tablet');
  return {
    topology: { ...running([], ['vtctld'], ...topology), once: true },
    primaries: { ...running([], tablets, ...elections, ...primaries.map((node) => `wait $${node}`)), once: true },
  };
};

export const system: System = {
  image,
  isHeavy: true,
  container,
  helpers,
  ready: async (address) => (await queryOnce(address, 'show vitess_shards')).length > 0,
  async assemble({ vtgate1 = '' }, variant, addressOf) {
    for (const statement of tables) await queryOnce(vtgate1, statement);
    const tablets = await queryOnce(vtgate1, 'show vitess_tablets');
    const names = variant.startsUnsplit ? [unsplit.tablet] : tablets.map(({ Alias }) => nodeOf(String(Alias))).sort();
    for (const node of names) await queryOnce(addressOf?.(node, mysqlPort) ?? '', 'select 1 from vt_t.members');
    return `a table that was created through vtgate1 was read at ${names.join(', ')}`;
  },
};

/** `zone1-0000000002` is `t2`. */
export const nodeOf = (alias: string): NodeId => `t${Number(alias.split('-')[1])}`;
