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
}
