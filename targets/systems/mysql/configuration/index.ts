/** Runs MySQL with a user's `my.cnf`: as one server, or as a primary with replicas. */
import { badUsage } from '#harness/configuration/files';
import type { ConfigFiles, Configuration, Deployment } from '#harness/core/model/configuration';
import { seconds } from '#harness/core/model/define';
import type { SystemContainer } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { readAfterWrite } from '../../parts/probes.ts';
import { allOfRole } from '../../parts/scenarios.ts';
import { reasons, withContainers } from '../../parts/settings.ts';
import { fromTemplate, script, writeFile } from '../../parts/shell.ts';
import { clients } from '../client.ts';
import { folder, port } from '../flavor.ts';
import { program, system } from '../server.ts';
import { adaptSemisync, adaptServer, setVariable } from './adapt.ts';
import { control, detachReplicas, primaryClient } from './failover.ts';
import { guaranteesOf } from './guarantees.ts';
import { effectsOf, explain } from './server-says.ts';
import { isOn, isSemisynchronous, optionFor, syntax } from './syntax.ts';
import { isMalformed, validate } from './validate.ts';

const builtIn = `[mysqld]
innodb_flush_log_at_trx_commit = 1
sync_binlog = 1
`;

export const configuration: Configuration = {
  files: {
    primary: { fileName: 'my.cnf', syntax, builtIn, isMalformed, validate },
    replica: { fileName: 'my.cnf', names: /replica|slave/, syntax, like: 'primary', isMalformed, validate },
  },
  versionCommand: `${program} --version`,
  signature: /^[ \t]*(\[mysqld\]|(innodb[_-]\w|sync[_-]binlog|server[_-]id|gtid[_-]mode)[\w-]*[ \t]*=)/m,
  deploy,
};

function deploy(files: ConfigFiles): Deployment {
  const settings = files.settingsOf('primary');
  const grouped = optionFor(settings, /^group_replication_group_name$/);
  if (grouped !== undefined) {
    throw badUsage(
      `${grouped.file}:${grouped.line} configures Group Replication, which pitchpole cannot deploy.`,
      'Remove the `group_replication_` options to test the other settings.',
    );
  }
  const waitsFor = Number(optionFor(settings, /^rpl_semi_sync_.*_count$/)?.value) || 1;
  const replicas = (files.nodes ?? 1 + (isSemisynchronous(settings) ? waitsFor : Number(files.has('replica')))) - 1;
  const nodes = allOfRole('server')(1 + replicas);
  const ids = Object.keys(nodes);
  return {
    nodes,
    topology: replicas === 0 ? 'one server' : `a primary and ${replicas === 1 ? 'a replica' : `${replicas} replicas`}`,
    system: withContainers({ ...system, control }, ids, (node) => containerOf(files, node, ids)),
    startWithin: seconds(40 + 20 * replicas),
    clients: { set: primaryClient, [readAfterWrite.name]: clients.set },
    workloads: [readAfterWrite],
    nemeses: [detachReplicas],
    explain: (log) => explain(log, [...settings, ...files.settingsOf('replica')]),
    effects: effectsOf,
    guarantees: guaranteesOf(settings, replicas),
  };
}

function containerOf(files: ConfigFiles, node: NodeId, nodes: readonly NodeId[]): SystemContainer {
  const [primary = node] = nodes;
  const position = nodes.indexOf(node);
  const copy = files.copy(position === 0 ? 'primary' : 'replica', node);
  adaptServer(copy);
  const start = `exec ${program} --defaults-file=${copy.path} --user=root --datadir=${folder} --socket=/tmp/mysql.sock`;
  const common = { image: 'mysql', ports: [port], dataFolder: '/data', memory: 2 ** 30 };
  if (position === 0) return { ...common, command: script(fromTemplate(folder), start), mounts: copy.mounts() };

  const hasOwnFile = copy.settings[0]?.file !== files.settingsOf('primary')[0]?.file;
  // The first replica keeps the ID in its own file, so that a clash with the primary shows.
  if (!hasOwnFile || position > 1) setVariable(copy, 'server_id', String(1000 + position), reasons.identity);
  if (!hasOwnFile) adaptSemisync(copy);
  copy.note(`CHANGE REPLICATION SOURCE TO SOURCE_HOST = '${primary}'`, 'the replicas follow the first container');
  const command = script(
    `if [ ! -d ${folder} ]; then`,
    writeFile('/tmp/follow.sql', firstStart(primary, isOn(optionFor(copy.settings, /^gtid_mode$/)))),
    "else echo 'start replica;' > /tmp/follow.sql; fi",
    fromTemplate(folder),
    `${start} --skip-replica-start --init-file=/tmp/follow.sql`,
  );
  return { ...common, command, mounts: copy.mounts() };
}

/** The privilege lets `detachReplicas` stop the replication. */
const firstStart = (primary: NodeId, hasGtids: boolean): string => `set @was = @@super_read_only;
set global super_read_only = off;
set sql_log_bin = 0;
grant replication_slave_admin on *.* to client;
set global super_read_only = @was;
change replication source to source_host = '${primary}', source_user = 'client', source_auto_position = ${Number(hasGtids)},
  source_connect_retry = 1, source_retry_count = 0;
start replica;`;
