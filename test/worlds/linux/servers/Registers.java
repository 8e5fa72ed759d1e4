// Registers as files: GET /key reads one, and PUT /key writes it durably.
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executors;

public class Registers {
  static void flush(Path path) throws IOException {
    try (var channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  static synchronized void answer(HttpExchange exchange) throws IOException {
    var path = Path.of("/data" + exchange.getRequestURI().getPath());
    if (exchange.getRequestMethod().equals("PUT")) {
      var written = Files.write(Path.of("/data/new"), exchange.getRequestBody().readAllBytes());
      flush(written);
      Files.move(written, path, StandardCopyOption.ATOMIC_MOVE);
      flush(path.getParent());
    }
    var value = Files.isRegularFile(path) ? Files.readAllBytes(path) : "null".getBytes();
    exchange.sendResponseHeaders(200, value.length);
    exchange.getResponseBody().write(value);
    exchange.close();
  }

  public static void main(String[] words) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.setExecutor(Executors.newFixedThreadPool(4));
    server.createContext("/", Registers::answer);
    server.start();
  }
}
