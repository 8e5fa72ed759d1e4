import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Executors;
import org.apache.zookeeper.*;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.*;

/** Unchanged ZooKeeper, with an HTTP gateway to its own client port. The arguments are this node and all nodes. */
public class Server extends QuorumPeerMain {
  static final String DATA = "/data", LOCAL = "127.0.0.1";
  /** Each delete changes this znode, because the version of a key starts again at 0 when it is recreated. */
  static final String DELETIONS = "/deletions";
  ZooKeeperAdmin client;
  Object clientOf;

  /** A new session after each election, because the client would wait up to two seconds to reconnect. */
  synchronized ZooKeeperAdmin client(Object server) throws Exception {
    if (clientOf == server && client.getState().isAlive()) return client;
    var old = client;
    if (old != null) new Thread(() -> { try { old.close(); } catch (InterruptedException ignored) {} }).start();
    client = new ZooKeeperAdmin(LOCAL + ":2181", 20000, event -> {});
    clientOf = server;
    return client;
  }

  /** Null if the node does not serve. */
  String answer(String method, String path, byte[] body) throws Exception {
    var server = quorumPeer == null ? null : quorumPeer.getActiveServer();
    boolean serves = server != null && server.isRunning();
    if (path.equals("/status")) return "{\"leads\":" + (serves && server instanceof LeaderZooKeeperServer) + ",\"term\":" + (serves ? server.getZxid() >> 32 : 0) + "}";
    if (!serves) return null;
    var zk = client(server);
    int slash = path.indexOf('/', 1);
    String key = path.substring(slash);
    var stat = new Stat();
    switch (method + " " + path.substring(0, slash)) {
      case "GET /kv":
        return String.valueOf(read(zk, key, stat));
      case "GET /versioned":
        String value = read(zk, key, stat);
        return value == null ? "null" : "{\"value\":" + value + ",\"version\":" + stat.getMzxid() + "}";
      case "PUT /kv":
        write(zk, key, body);
        return "null";
      case "POST /cas":
        String[] pair = new String(body, 1, body.length - 2).split(",");
        return String.valueOf(compareAndSet(zk, key, pair[0], pair[1]));
      case "POST /delete":
        delete(zk, key);
        return "null";
      case "POST /snapshot":
        server.takeSnapshot(true);
        return "null";
      case "POST /leave":
        zk.reconfigure(null, key.substring(2), null, -1, stat);
        return "null";
      case "POST /participant":
      case "POST /observer":
        String member = "server." + key.substring(2) + "=" + key.substring(1) + ":2888:3888:" + path.substring(1, slash) + ";" + LOCAL + ":2181";
        try { zk.reconfigure(member, null, null, -1, stat); }
        catch (KeeperException.NewConfigNoQuorum refused) {
          // An observer does not count for the new quorum. ZooKeeper's manual says to remove it, and then to add it as a participant.
          if (quorumPeer.getQuorumVerifier().getObservingMembers().containsKey(Long.valueOf(key.substring(2)))) zk.reconfigure(null, key.substring(2), null, -1, stat);
          throw refused;
        }
        return "null";
      default:
        throw new IllegalArgumentException(method + " " + path);
    }
  }

  static String read(ZooKeeper zk, String key, Stat stat) throws Exception {
    zk.setData("/", new byte[0], -1); // only a write makes the next read linearizable
    try { return new String(zk.getData(key, false, stat)); } catch (KeeperException.NoNodeException absent) { return null; }
  }

  static void write(ZooKeeper zk, String key, byte[] value) throws Exception {
    try { zk.create(key, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT); }
    catch (KeeperException.NodeExistsException exists) {
      try { zk.setData(key, value, -1); } catch (KeeperException.NoNodeException deleted) { write(zk, key, value); }
    }
  }

  static void createDeletions(ZooKeeper zk) throws Exception {
    if (zk.exists(DELETIONS, false) == null) write(zk, DELETIONS, new byte[0]);
  }

  static void delete(ZooKeeper zk, String key) throws Exception {
    createDeletions(zk);
    try { zk.multi(List.of(Op.delete(key, -1), Op.setData(DELETIONS, new byte[0], -1))); }
    catch (KeeperException.NoNodeException absent) {}
  }

  static boolean compareAndSet(ZooKeeper zk, String key, String expected, String value) throws Exception {
    createDeletions(zk);
    int deletions = zk.exists(DELETIONS, false).getVersion();
    var stat = new Stat();
    String found = read(zk, key, stat);
    if (!expected.equals(found)) return false;
    try { zk.multi(List.of(Op.check(DELETIONS, deletions), Op.setData(key, value.getBytes(), stat.getVersion()))); }
    catch (KeeperException.BadVersionException changed) { return compareAndSet(zk, key, expected, value); }
    return true;
  }

  /**
   * ZooKeeper stores its members beside this file, and rewrites it. So it is written only at the first start, and for a node that was
   * removed. As ZooKeeper's manual says for a node that joins, it then lists the last known members, and the node as an observer.
   */
  static String configFile(Properties settings, long id) throws Exception {
    var file = Path.of(DATA, "zoo.cfg");
    var stored = new QuorumPeerConfig();
    if (Files.exists(file)) stored.parse(file.toString());
    boolean joins = Files.exists(file) && !stored.getServers().containsKey(id);
    if (Files.exists(file) && !joins) return file.toString();
    var text = new StringBuilder("reconfigEnabled=true\nstandaloneEnabled=false\nskipACL=yes\n");
    for (var name : new TreeSet<>(settings.stringPropertyNames())) {
      if (name.startsWith("clientPort") || (joins && name.startsWith("server."))) continue;
      text.append(name + "=" + settings.get(name) + (name.startsWith("server.") ? ":participant;" + LOCAL + ":2181\n" : "\n"));
    }
    if (joins) {
      stored.getServers().forEach((member, server) -> text.append("server." + member + "=" + server + "\n"));
      text.append("server." + id + "=" + settings.get("server." + id) + ":observer;" + LOCAL + ":2181\n");
    }
    Files.move(Files.writeString(Path.of(DATA, "zoo.new"), text, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC), file, StandardCopyOption.ATOMIC_MOVE);
    return file.toString();
  }

  public static void main(String[] args) {
    try {
      Map.of("sun.net.httpserver.nodelay", "true", "zookeeper.admin.enableServer", "false", "zookeeper.sasl.client", "false",
          "zookeeper.jmx.log4j.disable", "true", "zookeeper.fastleader.maxNotificationInterval", "1000", "zookeeper.preAllocSize", "1024",
          "org.slf4j.simpleLogger.showThreadName", "false", "org.slf4j.simpleLogger.showShortLogName", "true").forEach(System::setProperty);
      var settings = new Properties();
      settings.putAll(Map.of("tickTime", "300", "syncLimit", "5", "initLimit", "15", "dataDir", DATA, "clientPort", "2181", "clientPortAddress", LOCAL, "maxSessionTimeout", "20000"));
      for (int i = 1; i < args.length; i++) settings.put("server." + i, args[i] + ":2888:3888");
      var id = Path.of(DATA, "myid");
      if (id.toFile().length() == 0) Files.writeString(id, args[0].substring(1), StandardOpenOption.CREATE, StandardOpenOption.SYNC);
      var config = new QuorumPeerConfig();
      if (Boolean.getBoolean("reconfig")) config.parse(configFile(settings, Long.parseLong(args[0].substring(1)))); else config.parseProperties(settings);
      var node = new Server();
      var http = HttpServer.create(new InetSocketAddress(8080), 256);
      http.setExecutor(Executors.newCachedThreadPool());
      http.createContext("/", exchange -> {
        int status = 200;
        String text;
        try { text = node.answer(exchange.getRequestMethod(), exchange.getRequestURI().getPath(), exchange.getRequestBody().readAllBytes()); }
        catch (Exception error) { status = 500; text = error.toString(); }
        if (text == null) { status = 421; text = "not serving"; }
        exchange.sendResponseHeaders(status, text.length());
        exchange.getResponseBody().write(text.getBytes());
        exchange.close();
      });
      http.start();
      node.runFromConfig(config);
    } catch (Throwable error) {
      error.printStackTrace();
    }
    System.exit(1);
  }
}
