import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

public interface Http {
  Object answer(String[] words) throws Exception;

  static void serve(Http service) throws Exception {
    var server = HttpServer.create(new InetSocketAddress(${servicePort}), 256);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> {
      int status = 200;
      Object answer;
      try {
        answer = service.answer(exchange.getRequestURI().getPath().substring(1).split("/"));
      } catch (Exception error) {
        status = 500;
        answer = error;
      }
      try (exchange) {
        var body = String.valueOf(answer).getBytes();
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
      }
    });
    server.start();
  }
}
