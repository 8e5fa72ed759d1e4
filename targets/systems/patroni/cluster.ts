/**
 * PostgreSQL whose failovers are made by Patroni. Each container also has a member of the etcd in which Patroni keeps who leads, so a node
 * that is cut off loses both.
 */
import type { System } from '../../../harness/core/model/target.ts';
import type { NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { clientPort, system as etcd, peerPort } from '../etcd/cluster.ts';
import { port, replicated, servers, usualOptions } from '../postgres/cluster.ts';
import { ask } from '../postgres/connection.ts';
import { preamble, prepareScript } from '../postgres/start.ts';

const apiPort = 8008;

/** Environment: `PATRONI_CONFIGURATION`. Arguments: the command of etcd. */
const startScript = `${preamble}
"$@" &
chmod 1777 /tmp /dev/shm /data
# Left by a process that was killed; its number may be another's by now.
rm -f /data/postgres/postmaster.pid
HOME=/tmp PYTHONPATH=/opt/patroni/wheels exec setpriv --reuid=65534 --regid=65534 --clear-groups -- python3 -m patroni
`;

export const system: System = {
  ...servers,
  image: {
    name: 'patroni',
    packages: ['postgresql', 'patroni', 'python3-etcd', 'etcd-server'],
    // Debian's package brings the libraries. Its own 3.0.2 loses writes in any mode: a primary that was away may overwrite the leader key
    // of its successor (https://github.com/patroni/patroni/pull/2689). Version 4 allows no lease as short as ours.
    wheels: ['patroni==3.1.0'],
    // Patroni starts several Pythons, and none of them may keep what it has compiled.
    prepare: `${prepareScript}python3 -m compileall -q /usr/lib/python3* /opt/patroni/wheels`,
  },
  container: (node, nodes, variant) => ({
    image: 'patroni',
    command: ['bash', '-c', startScript, 'patroni', ...(etcd.container(node, nodes, variant).command ?? [])],
    environment: { PATRONI_CONFIGURATION: JSON.stringify(configurationOf(node, variant)) },
    // The others are open long before the first, and would be taken for a server on the wrong port.
    ports: [port, apiPort, clientPort, peerPort],
    dataFolder: '/data',
  }),
  async assemble(addresses, { synchronousMode }) {
    // Until Patroni has named a synchronous standby, it would promote none.
    const named = `select 1 from pg_stat_replication where sync_state = 'sync' and current_setting('synchronous_standby_names') <> '*'`;
    const standbys = await Promise.all(Object.values(addresses).map((address) => ask(address, named)));
    return synchronousMode === true && standbys.flat().length === 0 ? undefined : replicated(addresses);
  },
};

const configurationOf = (node: NodeId, { synchronousMode }: VariantSettings) => ({
  scope: 'pitchpole',
  name: node,
  restapi: { listen: `0.0.0.0:${apiPort}`, connect_address: `${node}:${apiPort}` },
  etcd3: { host: `${node}:${clientPort}` },
  watchdog: { mode: 'off' },
  bootstrap: {
    method: 'template',
    template: { command: 'cp -aT /template /data/postgres', no_params: true },
    dcs: {
      // A third of the defaults.
      ...{ ttl: 10, loop_wait: 2, retry_timeout: 3 },
      synchronous_mode: synchronousMode,
      synchronous_mode_strict: synchronousMode,
      postgresql: {
        use_pg_rewind: true,
        remove_data_directory_on_rewind_failure: true,
        parameters: Object.fromEntries(usualOptions),
      },
    },
  },
  postgresql: {
    listen: `0.0.0.0:${port}`,
    connect_address: `${node}:${port}`,
    data_dir: '/data/postgres',
    authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
    pg_hba: ['local all all trust', 'host all all all trust', 'host replication all all trust'],
    basebackup: [{ checkpoint: 'fast' }],
  },
});
