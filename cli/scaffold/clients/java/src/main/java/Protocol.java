// The exchange with pitchpole, which you need not change: requests come from standard input, and
// responses go to standard output. Write logs to standard error.
import com.google.gson.Gson;
import com.google.gson.JsonElement;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

public class Protocol {
  static final Gson json = new Gson();
  static final PrintStream responses = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  /** One operation or hook. */
  static class Request {
    String action, key;
    JsonElement input;
    /** What some contracts want stored in place of `input`. */
    String text;
    /** The node to ask. */
    String node;
    /** The "name:port" of every node. */
    Map<String, String> addresses;
    /** 0 for a watch, whose thread is interrupted when it should return. */
    int timeoutMs;

    String type;
    long id, client;

    /** Hands over the events that a watch has received. */
    void emit(Object events) {
      respond("events", "output", events, null);
    }

    private void respond(String type, String field, Object value, String kind) {
      var response = new HashMap<String, Object>(Map.of("id", id, "type", type));
      response.put(field, value);
      response.put("kind", kind);
      responses.println(json.toJson(response));
    }
  }

  /** The request has had no effect, and never will. Any other exception means that it may have. */
  static class Definite extends Exception {
    Definite(String message) {
      super(message);
    }
  }

  /** An answer that suggests a mistake in this program, such as HTTP 404. */
  static class Unexpected extends Exception {
    Unexpected(String message) {
      super(message);
    }
  }

  /** A client has one connection to one node, and performs one request at a time. */
  static class Client {
    final ExecutorService thread = Executors.newSingleThreadExecutor();
    final Map<String, String> addresses;
    Calls connection;
    volatile Thread watching;

    Client(Request open) {
      addresses = open.addresses;
    }

    void call(Request request) {
      request.addresses = addresses;
      if (request.timeoutMs == 0) watching = Thread.currentThread();
      try {
        if (connection == null) connection = new Calls(addresses.get(request.node), request.timeoutMs);
        request.respond("ok", "output", connection.perform(request), null);
      } catch (Definite error) {
        request.respond("fail", "error", error.getMessage(), null);
      } catch (Unexpected error) {
        request.respond("info", "error", error.getMessage(), "bad-request");
      } catch (NullPointerException | ClassCastException | IndexOutOfBoundsException mistake) {
        throw mistake;
      } catch (Exception error) {
        if (connection == null) request.respond("fail", "error", error.toString(), "unreachable");
        else request.respond("info", "error", error.toString(), null);
      }
    }

    void close() {
      if (watching != null) watching.interrupt();
      thread.execute(() -> {
        try {
          if (connection != null) connection.close();
        } catch (Exception error) {
          error.printStackTrace();
        }
      });
      thread.shutdown();
    }
  }

  public static void main(String[] words) throws Exception {
    // Libraries often log to standard output.
    System.setOut(System.err);
    // A mistake in one client must end the program, and not look like a node that does not answer.
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    var clients = new HashMap<Long, Client>();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      var request = json.fromJson(line, Request.class);
      var client = clients.get(request.client);
      switch (request.type) {
        case "open" -> clients.put(request.client, new Client(request));
        case "invoke" -> client.thread.execute(() -> client.call(request));
        case "close" -> clients.remove(request.client).close();
        default -> {}
      }
    }
    System.exit(0);
  }
}
