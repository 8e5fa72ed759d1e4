/** A ring of Cassandra nodes with three replicas of everything. The tables are made with the image: that takes seconds. */
import type { System } from '../../../harness/core/model/target.ts';
import type { NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { request, saysReady, servicePort } from '../parts/http.ts';
import { archivingJava, java, jvmImage, jvmMemory } from '../parts/jvm.ts';
import { fromTemplate, script, untilResolved, writeFile } from '../parts/shell.ts';

export const clientPort = 9042;

const source = `
import org.apache.cassandra.cql3.QueryProcessor;
import org.apache.cassandra.db.ConsistencyLevel;
import org.apache.cassandra.service.*;

public class Main {
  static volatile boolean isUp;

  public static void main(String[] statements) throws Exception {
    Http.serve(words -> words[0].equals("ready") ? isUp : replicate(words[1]));
    CassandraDaemon.main(new String[0]);
    isUp = true;
    if (statements.length == 0) return;
    for (var statement : statements) QueryProcessor.process(statement, ConsistencyLevel.ONE);
    StorageService.instance.drain();
    System.exit(0);
  }

  static Object replicate(String key) {
    QueryProcessor.process("update t.registers set v = 1 where k = '" + key + "' if v != -1", ConsistencyLevel.ALL);
    return QueryProcessor.process("select v from t.registers where k = '" + key + "'", ConsistencyLevel.ALL).size() == 1;
  }
}`;

const schema = [
  "create keyspace t with replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
  'create table t.registers (k text primary key, v int)',
  'create table t.registers_without_grace (k text primary key, v int) with gc_grace_seconds = 0',
  'create table t.members (k text, id text, v int, primary key (k, id))',
  'create table t.counters (k text primary key, v counter)',
];

const syncOptions: Readonly<Record<string, object>> = {
  // Longer than the default of 10 s, so that no sync falls by chance just before the power fails.
  periodic: { commitlog_sync_period: '120s' },
  group: { commitlog_sync_group_window: '15ms' },
};

const configure = (node: NodeId, nodes: readonly NodeId[], { commitlogSync }: VariantSettings): string =>
  writeFile(
    '/tmp/cassandra.yaml',
    JSON.stringify({
      num_tokens: 1,
      initial_token: String((2n ** 64n / BigInt(nodes.length)) * BigInt(nodes.indexOf(node)) - 2n ** 63n + 1n),
      auto_bootstrap: false,
      partitioner: 'Murmur3Partitioner',
      // It asks the coordinator's own replica first.
      endpoint_snitch: 'GossipingPropertyFileSnitch',
      dynamic_snitch: false,
      seed_provider: [
        { class_name: 'org.apache.cassandra.locator.SimpleSeedProvider', parameters: [{ seeds: nodes.join() }] },
      ],
      listen_address: node,
      rpc_address: node,
      commitlog_sync: commitlogSync,
      ...syncOptions[String(commitlogSync)],
      commitlog_segment_size: '4MiB',
      internode_tcp_user_timeout: '5s',
      storage_compatibility_mode: 'NONE',
    }),
  );

const options = [
  '-XX:+AllowArchivingWithJavaAgent -javaagent:/opt/cassandra/libs/jamm-0.4.0.jar -Dcassandra-foreground=yes',
  '-Dcassandra.config=file:///tmp/cassandra.yaml -Dcassandra.storagedir=/data/cassandra',
  '-Dlogback.configurationFile=/opt/cassandra/logback.xml -Dcassandra-rackdc.properties=file:///opt/cassandra/rack',
  '-Dcassandra.skip_wait_for_gossip_to_settle=0 -Dcassandra.ring_delay_ms=100 -Dcassandra.skip_default_role_setup=true',
].join(' ');

const logging = `<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %level %msg%n</pattern></encoder></appender>
  <logger name="org.apache.cassandra.gms" level="INFO"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>`;

export const system: System = {
  isHeavy: true,
  image: jvmImage('cassandra', {
    jars: ['org.apache.cassandra:cassandra-all:5.0.9'],
    source,
    prepare: [
      writeFile('logback.xml', logging),
      writeFile('rack', 'dc=datacenter1\nrack=rack1'),
      configure('127.0.0.1', ['127.0.0.1'], { commitlogSync: 'batch' }),
      `${archivingJava('cassandra')} ${options} Main ${schema.map((statement) => `"${statement}"`).join(' ')}`,
      'mkdir -p /template/data; mv /data/cassandra/data/system_schema /template/data; rm -r /data/cassandra',
    ],
  }),
  container: (node, nodes, variant) => ({
    image: 'cassandra',
    command: script(
      `[ -d /data/cassandra ] || ${untilResolved(nodes)}`,
      fromTemplate('/data/cassandra'),
      configure(node, nodes, variant),
      // A log that was never synced may lack its header. An operator has to tell Cassandra to start all the same.
      `lenient=-Dcassandra.commitlog.ignorereplayerrors=${variant.commitlogSync === 'periodic'}`,
      // By default a peer that is still starting is forgotten after the ring delay, which is short here.
      `exec ${java('cassandra')} ${options} -Dcassandra.failed_bootstrap_timeout_ms=60000 $lenient Main`,
    ),
    ports: [servicePort, clientPort],
    memory: jvmMemory,
  }),
  ready: saysReady,
  async assemble(addresses) {
    if (Object.keys(addresses).length === 1) return 'the only node serves';
    for (const [node, address] of Object.entries(addresses)) {
      if (!(await request<boolean>(address, `/replicate/${node}`, { timeoutMs: 5000 }))) return undefined;
    }
    return 'through each node a row was written to all three replicas, and read from all';
  },
};
