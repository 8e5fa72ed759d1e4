import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URL;
import java.time.Duration;
import java.util.concurrent.Executors;

class Server {
  static final byte[] NOTHING = "null".getBytes();
  static final LoadingCache<String, byte[]> cache = Caffeine.newBuilder()
      .maximumSize(40)
      .refreshAfterWrite(Duration.ofSeconds(1))
      .expireAfterWrite(Duration.ofSeconds(2))
      .executor(Executors.newCachedThreadPool())
      .build(key -> ask(key, null));

  /** Reads the key from the store, or writes it if there is a value. */
  static byte[] ask(String key, byte[] value) throws IOException {
    var connection = (HttpURLConnection) new URL(Serve.DEPENDENCY + "/items/" + key).openConnection();
    if (value != null) {
      connection.setRequestMethod("PUT");
      connection.setRequestProperty("content-type", "application/json");
      connection.setDoOutput(true);
      connection.getOutputStream().write(value);
    }
    if (connection.getResponseCode() == 404) return NOTHING;
    try (var body = connection.getInputStream()) {
      return body.readAllBytes();
    }
  }

  static byte[] perform(String action, String key, byte[] body) throws IOException {
    if (action.equals("read")) return cache.get(key);
    if (action.equals("write")) ask(key, body);
    switch (action) {
      case "write", "invalidate" -> cache.invalidate(key);
      case "refresh" -> cache.refresh(key);
      case "clear" -> cache.invalidateAll();
    }
    return NOTHING;
  }

  public static void main(String[] arguments) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    var server = HttpServer.create(new InetSocketAddress(8080), 256);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> {
      try {
        var path = exchange.getRequestURI().getPath().split("/");
        var answer = perform(path[1], path[2], exchange.getRequestBody().readAllBytes());
        exchange.sendResponseHeaders(200, answer.length);
        exchange.getResponseBody().write(answer);
      } catch (IOException | RuntimeException error) {
        exchange.sendResponseHeaders(502, -1);
      }
      exchange.close();
    });
    server.start();
  }
}
