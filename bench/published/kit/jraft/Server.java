import com.alipay.sofa.jraft.*;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.*;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Properties;
import java.util.concurrent.*;

/** Registers on SOFAJRaft. The arguments are this node and all nodes. A value is stored with its version, as "value,version". */
public class Server extends StateMachineAdapter {
  volatile Properties cells = new Properties();
  volatile long leaderTerm = -1;
  Node node;

  static class Answer extends CompletableFuture<String> implements Closure {
    String result = "null";

    public void run(Status status) {
      if (status.isOk()) complete(result);
      else completeExceptionally(new IOException(status.toString()));
    }
  }

  public void onApply(Iterator entries) {
    for (; entries.hasNext(); entries.next()) {
      ByteBuffer data = entries.getData().duplicate();
      byte[] bytes = new byte[data.remaining()];
      data.get(bytes);
      String[] words = new String(bytes).split(" ");
      boolean applies = !words[0].equals("cas") || cells.getProperty(words[1], "").startsWith(words[2] + ",");
      if (words[0].equals("delete")) cells.remove(words[1]);
      else if (applies) cells.put(words[1], words[words.length - 1] + "," + entries.getIndex());
      if (entries.done() instanceof Answer answer) {
        answer.result = String.valueOf(applies);
        answer.run(Status.OK());
      }
    }
  }

  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    try (FileOutputStream file = new FileOutputStream(writer.getPath() + "/cells")) {
      cells.store(file, null);
      file.getFD().sync();
      writer.addFile("cells");
      done.run(Status.OK());
    } catch (IOException error) {
      done.run(new Status(-1, error.toString()));
    }
  }

  public boolean onSnapshotLoad(SnapshotReader reader) {
    try (FileInputStream file = new FileInputStream(reader.getPath() + "/cells")) {
      Properties loaded = new Properties();
      loaded.load(file);
      cells = loaded;
      return true;
    } catch (IOException error) {
      error.printStackTrace();
      return false;
    }
  }

  public void onLeaderStart(long term) {
    leaderTerm = term;
  }

  public void onLeaderStop(Status status) {
    leaderTerm = -1;
  }

  long latestVersion() {
    return cells.values().stream().mapToLong(cell -> Long.parseLong(cell.toString().split(",")[1])).max().orElse(0);
  }

  static PeerId peer(String name) {
    return new PeerId(name, 7000);
  }

  String answer(String method, String[] path, String body) throws Exception {
    Answer answer = new Answer();
    switch (path[1]) {
      case "status" -> answer.complete("{\"leaderTerm\":" + leaderTerm + "}");
      case "progress" -> answer.complete("{\"leaderTerm\":" + leaderTerm + ",\"version\":" + latestVersion() + "}");
      case "snapshot" -> node.snapshot(answer);
      case "transfer" -> answer.run(node.transferLeadershipTo(peer(path[2])));
      case "leave" -> node.removePeer(peer(path[2]), answer);
      case "join" -> {
        if (node.listPeers().contains(peer(path[2]))) return "null";
        node.addPeer(peer(path[2]), answer);
      }
      case "versioned" -> node.readIndex(new byte[0], new ReadIndexClosure() {
        public void run(Status status, long index, byte[] context) {
          String cell = cells.getProperty(path[2]);
          if (cell != null) answer.result = "{\"value\":" + cell.replace(",", ",\"version\":") + "}";
          answer.run(status);
        }
      });
      default -> {
        String command = path[1] + " " + path[2] + " " + body.replaceAll("[\\[\\]]", "").replace(',', ' ');
        node.apply(new Task(ByteBuffer.wrap(command.getBytes()), answer));
      }
    }
    return answer.get(25, TimeUnit.SECONDS);
  }

  void handle(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/");
    String method = exchange.getRequestMethod(), body = new String(exchange.getRequestBody().readAllBytes()), text;
    int status = 200;
    try {
      if (!method.equals("GET") && !path[1].equals("snapshot") && leaderTerm < 0) {
        status = 421;
        text = "not the leader";
      } else text = answer(method, path, body);
    } catch (Exception error) {
      status = 500;
      text = error.toString();
    }
    exchange.getResponseHeaders().set("Content-Type", status == 200 ? "application/json" : "text/plain");
    exchange.sendResponseHeaders(status, text.getBytes().length);
    exchange.getResponseBody().write(text.getBytes());
    exchange.close();
  }

  public static void main(String[] args) {
    try {
      Server server = new Server();
      Configuration members = new Configuration();
      for (int i = 1; i < args.length; i++) members.addPeer(peer(args[i]));
      NodeOptions options = new NodeOptions();
      options.setInitialConf(members);
      options.setFsm(server);
      options.setLogUri("/data/log");
      options.setRaftMetaUri("/data/meta");
      options.setSnapshotUri("/data/snapshot");
      options.setSnapshotIntervalSecs(5);
      options.getRaftOptions().setSyncMeta(true);
      options.getRaftOptions().setDisruptorBufferSize(1024);
      server.node = new RaftGroupService("registers", peer(args[0]), options,
          com.alipay.sofa.jraft.rpc.RaftRpcServerFactory.createRaftRpcServer(peer(args[0]).getEndpoint())).start();
      HttpServer http = HttpServer.create(new InetSocketAddress(8080), 100);
      http.setExecutor(Executors.newCachedThreadPool());
      http.createContext("/", server::handle);
      http.start();
    } catch (Throwable error) {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
