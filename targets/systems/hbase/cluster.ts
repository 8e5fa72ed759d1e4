/**
 * Region servers, and one JVM with all that they need: ZooKeeper, HDFS and the master. HBase's own client is there too, behind HTTP:
 * there is none for Node.
 */
import type { System } from '../../../harness/core/model/target.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { request, saysReady, servicePort } from '../parts/http.ts';
import { java, jvmImage, jvmMemory } from '../parts/jvm.ts';
import { script, writeFile } from '../parts/shell.ts';

const source = `
import java.io.File;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.master.HMaster;
import org.apache.hadoop.hbase.regionserver.HRegionServer;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.namenode.NameNode;

public class Main {
  static final TableName name = TableName.valueOf("registers");
  static final byte[] column = Bytes.toBytes("v");
  static final AtomicLong clock = new AtomicLong(System.currentTimeMillis());
  static volatile Connection connection;
  static volatile boolean isUp;

  public static void main(String[] role) {
    try {
      if (role[0].equals("master")) master();
      else regionServer();
    } catch (Throwable error) {
      error.printStackTrace();
    }
    Runtime.getRuntime().halt(1);
  }

  static void regionServer() throws Exception {
    var server = new HRegionServer(HBaseConfiguration.create());
    Http.serve(words -> server.isOnline());
    server.run();
  }

  static void master() throws Exception {
    Http.serve(Main::answer);
    org.apache.hadoop.metrics2.lib.DefaultMetricsSystem.setMiniClusterMode(true);
    var config = HBaseConfiguration.create();
    new Thread(() -> org.apache.zookeeper.server.ZooKeeperServerMain.main(new String[] {"2181", "/data/zookeeper", "500"})).start();
    if (!new File("/data/dfs/name/current").exists()) NameNode.format(config);
    NameNode.createNameNode(new String[0], config);
    DataNode.createDataNode(new String[0], config);
    var master = new HMaster(config);
    master.start();
    isUp = true;
    while (master.isAlive() && !master.isInitialized()) Thread.sleep(100);
    try (var admin = master.getConnection().getAdmin()) {
      var table = TableDescriptorBuilder.newBuilder(name).setColumnFamily(ColumnFamilyDescriptorBuilder.of(column)).build();
      if (!admin.tableExists(name)) admin.createTable(table, new byte[][] {Bytes.toBytes("k1")});
    }
    var once = HBaseConfiguration.create();
    once.setInt("hbase.client.retries.number", 0);
    once.setInt("hbase.rpc.timeout", 1500);
    once.setInt("hbase.client.operation.timeout", 1800);
    connection = ConnectionFactory.createConnection(once);
    master.join();
  }

  static Object answer(String[] words) throws Exception {
    if (words[0].equals("ready")) return isUp;
    if (connection == null) throw new IllegalStateException("the table is not made yet");
    var row = Bytes.toBytes(words[1]);
    try (var table = connection.getTable(name)) {
      if (words[0].equals("read")) return Bytes.toString(table.get(new Get(row)).value());
      var timestamp = words[3].equals("client") ? clock.incrementAndGet() : HConstants.LATEST_TIMESTAMP;
      table.put(new Put(row, timestamp).addColumn(column, column, Bytes.toBytes(words[2])));
      return null;
    }
  }
}`;

const optionsOf = (node: NodeId, [master, ...servers]: readonly NodeId[]) => ({
  'fs.defaultFS': `hdfs://${master}:9000`,
  'hadoop.tmp.dir': '/data',
  'dfs.replication': 1,
  'dfs.permissions.enabled': false,
  'dfs.namenode.safemode.extension': 0,
  'dfs.namenode.safemode.min.datanodes': 1,
  'dfs.heartbeat.interval': 1,
  'hbase.rootdir': `hdfs://${master}:9000/hbase`,
  'hbase.cluster.distributed': true,
  'hbase.zookeeper.quorum': master,
  'hbase.master.hostname': master,
  'hbase.unsafe.regionserver.hostname': node,
  'hbase.wal.provider': 'filesystem',
  'hbase.master.info.port': -1,
  'hbase.regionserver.info.port': -1,
  'hbase.master.wait.on.regionservers.mintostart': servers.length,
  'hbase.master.wait.on.regionservers.maxtostart': servers.length,
  // Found out within seconds, not within minutes, that somebody is gone.
  'zookeeper.session.timeout': 8000,
  'hbase.server.thread.wakefrequency': 500,
  'hbase.regionserver.msginterval': 500,
  'hbase.lease.recovery.first.pause': 1500,
  // A small machine is enough.
  'hbase.regionserver.handler.count': 6,
  'hbase.regionserver.metahandler.count': 6,
  'hbase.regionserver.hlog.blocksize': 8 * 1024 * 1024,
});

const logging = `log4j.rootLogger=WARN,out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.TTCCLayout`;

export const system: System = {
  isHeavy: true,
  image: jvmImage('hbase', {
    jars: ['org.apache.hbase:hbase-server:2.6.4-hadoop3'],
    source,
    // HDFS does not start without the folders of its web pages, which its jars lack.
    prepare: ['mkdir -p config/webapps/{hdfs,datanode,static}', writeFile('config/log4j.properties', logging)],
  }),
  container(node, nodes) {
    const properties = Object.entries(optionsOf(node, nodes)).map(
      ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
    );
    const main = `${java('hbase')} -cp '/opt/hbase/config:/opt/hbase/libs/*' -Dzookeeper.admin.enableServer=false Main`;
    const isMaster = node === nodes[0];
    return {
      image: 'hbase',
      command: script(
        writeFile('/opt/hbase/config/hbase-site.xml', `<configuration>${properties.join('\n')}</configuration>`),
        // A region server ends by design when its session has expired, and is started again by whoever supervises it.
        isMaster ? `exec ${main} master` : `until ${main} server; do sleep 1; done`,
      ),
      ports: [servicePort, 16020],
      after: isMaster ? [] : nodes.slice(0, 1),
      memory: jvmMemory,
    };
  },
  ready: saysReady,
  async assemble(addresses) {
    const [gateway = ''] = Object.values(addresses);
    for (const key of ['first', 'last']) {
      await request(gateway, `/write/${key}/1/server`);
      if ((await request(gateway, `/read/${key}`)) !== 1) return undefined;
    }
    return 'a row of each region was written and read';
  },
};
