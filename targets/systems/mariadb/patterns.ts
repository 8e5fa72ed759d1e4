/** The `mariadb` target: a primary and replicas with GTID replication. */

import type { ImageRecipe, System } from '#harness/core/model/target';
import type { VariantSettings } from '#harness/core/model/types';
import { defineTarget } from '../../catalogue/define.ts';
import {
  family,
  folder,
  lostUpdate,
  port,
  replicasConverge,
  replicationOptions,
  serverOptions,
  servers,
  setUp,
} from '../mysql/flavor.ts';
import { fromTemplate, script, writeFile } from '../parts/shell.ts';

const small = '--no-defaults --user=nobody --innodb-buffer-pool-size=32M --innodb-log-file-size=8M';

const prepare = `set -e
chmod 1777 /tmp
ln -sf gawk /usr/bin/awk
mariadb-install-db ${small} --datadir=/template --skip-test-db --force >/dev/null
${writeFile('/tmp/set-up.sql', `flush privileges;\ndrop database sys;\n${setUp}`)}
mariadbd ${small} --datadir=/template --bootstrap < /tmp/set-up.sql`;

export const image: ImageRecipe = {
  name: 'mariadb',
  packages: ['mariadb-server'],
  prepare,
  official: { repositories: ['mariadb'], prepare },
};

export const mariadbd = (variant: VariantSettings): string =>
  `mariadbd ${small} ${serverOptions(variant)} --binlog-format=ROW --innodb-snapshot-isolation=${variant.snapshotIsolation}`;

const system: System = {
  ...servers,
  image,
  container: (node, nodes, variant) => ({
    image: image.name,
    command: script(
      fromTemplate(folder),
      writeFile(
        '/tmp/follow.sql',
        `change master to master_host = '${nodes[0]}', master_user = 'client', master_use_gtid = slave_pos, master_connect_retry = 1;
start slave;`,
      ),
      `exec ${mariadbd(variant)} ${replicationOptions(node, nodes)} --gtid-strict-mode`,
    ),
    ports: [port],
  }),
};

export const withoutSnapshotIsolation = {
  section: 'MariaDB: InnoDB System Variables, `innodb_snapshot_isolation`',
  prevention: 'Set `innodb_snapshot_isolation = ON`, and retry transactions that fail with a conflict.',
  flaws: {
    'repeatable-read': {
      about: 'snapshot isolation is off (the default in MariaDB 10.11)',
      switches: { snapshotIsolation: 'OFF' },
    },
  },
};

export const mariadb = defineTarget({
  ...family,
  name: 'mariadb',
  reference: { isolation: 'REPEATABLE-READ', snapshotIsolation: 'ON' },
  system,
  patterns: [lostUpdate('mariadb', 1, withoutSnapshotIsolation), replicasConverge('mariadb')],
});
