/** The `galera` target: multi-primary MariaDB with certification-based replication. */

import type { System } from '#harness/core/model/target';
import { defineTarget } from '../../catalogue/define.ts';
import { image, mariadb, mariadbd, withoutSnapshotIsolation } from '../mariadb/patterns.ts';
import { family, folder, lostUpdate, port, replicasConverge, servers } from '../mysql/flavor.ts';
import { staleValue, weakness } from '../parts/define.ts';
import { lightLoad } from '../parts/scenarios.ts';
import { fromTemplate, script } from '../parts/shell.ts';

/** Short timeouts, so that a failed node is detected within seconds. */
const providerOptions =
  'evs.keepalive_period=PT0.5S;evs.suspect_timeout=PT2.5S;evs.inactive_timeout=PT5S;evs.install_timeout=PT5S;gcache.size=8M';

/** Ports for group communication and state transfer. A node listens on them before it accepts clients. */
const clusterPorts = [4567, 4568, 4444];

const system: System = {
  ...servers,
  image,
  container: (node, nodes, variant) => ({
    image: image.name,
    command: script(
      `peers=${nodes.join()}`,
      // On the first start, the first node bootstraps the cluster and the others join through it.
      `[ -d ${folder} ] || peers=${node === nodes[0] ? '' : nodes[0]}`,
      fromTemplate(folder),
      [
        `exec ${mariadbd(variant)} --wsrep-on --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-cluster-address=gcomm://$peers`,
        `--wsrep-node-address=$(hostname -i) --wsrep-provider-options='${providerOptions}' --wsrep-sync-wait=${variant.syncWait}`,
      ].join(' '),
    ),
    ports: [port, ...clusterPorts],
    after: node === nodes[0] ? [] : nodes.slice(0, 1),
  }),
};

const staleRead = weakness('galera/stale-read', {
  title: 'A read at one node misses a commit at another',
  section: 'Galera: System Variables, `wsrep_sync_wait`',
  symptoms: 'A read on one Galera node misses a commit that another node has just acknowledged, without any fault.',
  causes: 'A commit is replicated to the other nodes before it is acknowledged, but they apply it slightly later.',
  detection: 'Watch `wsrep_local_recv_queue`, or write on one node and read on another at once.',
  prevention: 'Set `wsrep_sync_wait = 1` for sessions that need current data.',
  scenario: {
    ...lightLoad,
    workload: 'register',
    workloadOptions: { keys: 1, casShare: 0, readShare: 0.7 },
    rate: 600,
  },
  expect: staleValue,
  flaws: { 'no-sync-wait': { about: '`wsrep_sync_wait = 0` (the default)', switches: { syncWait: 0 } } },
});

export const galera = defineTarget({
  ...family,
  name: 'galera',
  reference: { ...mariadb.reference, syncWait: 1 },
  system,
  patterns: [
    lostUpdate('galera', 3, {
      ...withoutSnapshotIsolation,
      controls: {
        serializable: {
          about: '`SERIALIZABLE` instead of snapshot isolation',
          settings: { isolation: 'SERIALIZABLE', snapshotIsolation: 'OFF' },
        },
      },
    }),
    staleRead,
    // No `killAll`: after all nodes have crashed, an operator may have to choose the node that restarts the cluster.
    replicasConverge('galera', 'n3', 5, []),
  ],
});
