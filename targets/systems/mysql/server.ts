/** Starts a MySQL primary and its replicas, with GTID replication. The server comes from conda-forge. */
import type { System } from '#harness/core/model/target';
import { fromTemplate, script, writeFile } from '../parts/shell.ts';
import { folder, port, replicationOptions, serverOptions, servers, setUp } from './flavor.ts';

export const program = '/opt/mysql/conda/bin/mysqld';
const mysqld = `${program} --no-defaults --user=root --innodb-buffer-pool-size=32M --innodb-redo-log-capacity=8M`;

/** Without `auto.cnf`, each server generates its own UUID. */
const prepare = `${writeFile('/tmp/set-up.sql', setUp)}
${mysqld} --datadir=/template --initialize-insecure --init-file=/tmp/set-up.sql && rm /template/auto.cnf`;

export const system: System = {
  ...servers,
  image: {
    name: 'mysql',
    packages: [],
    conda: ['mysql-server=9.6.0'],
    prepare,
    official: {
      repositories: ['mysql'],
      prepare: `mkdir -p /opt/mysql/conda; ln -s /usr/sbin /opt/mysql/conda/bin\n${prepare}`,
    },
  },
  container: (node, nodes, variant) => ({
    image: 'mysql',
    command: script(
      fromTemplate(folder),
      writeFile(
        '/tmp/follow.sql',
        `change replication source to source_host = '${nodes[0]}', source_user = 'client', source_auto_position = 1,
  source_connect_retry = 1, source_retry_count = 0;
start replica;`,
      ),
      `exec ${mysqld} ${serverOptions(variant)} ${replicationOptions(node, nodes)} --mysqlx=OFF --gtid-mode=ON --enforce-gtid-consistency`,
    ),
    ports: [port],
  }),
};
