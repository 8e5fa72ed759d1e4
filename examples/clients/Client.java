/*
 * A client program in Java for the `register` workload and a store with an HTTP API. It has no dependencies.
 *
 *     clientProgram(['java', 'examples/clients/Client.java'], { shared: true })
 *
 * All clients share one process, because starting a JVM for each would be slow. Replace `HttpClient` with your production
 * driver, and `field` with a JSON library.
 */
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

public class Client {
    static final HttpClient driver = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(4)).build();
    /** Each client's `open` message, which contains the node addresses. */
    static final Map<String, String> opened = new ConcurrentHashMap<>();

    /** The raw value of a field: a string without its quotes, a number, null, or an array of these. */
    static String field(String json, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":(?:\"([^\"]*)\"|(\\[[^\\]]*\\]|[^,}\\]]+))").matcher(json);
        if (!found.find()) throw new IllegalArgumentException("no " + name + " in " + json);
        return found.group(1) != null ? found.group(1) : found.group(2);
    }

    static String carry(String line) throws InterruptedException {
        String action = field(line, "action");
        String input = field(line, "input");
        String address = field(opened.get(field(line, "client")), field(line, "node"));
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + address + "/" + field(line, "key")))
            .timeout(Duration.ofSeconds(4));
        if (action.equals("write")) request.PUT(BodyPublishers.ofString(input));
        if (action.equals("cas")) {
            String[] values = input.substring(1, input.length() - 1).split(",");
            request.PUT(BodyPublishers.ofString(values[1])).header("If-Match", values[0]);
        }
        try {
            HttpResponse<String> answer = driver.send(request.build(), BodyHandlers.ofString());
            if (answer.statusCode() == 412) return "\"type\":\"fail\",\"error\":\"precondition\"";
            boolean found = action.equals("read") && answer.statusCode() == 200;
            return "\"type\":\"ok\",\"output\":" + (found ? answer.body() : "null");
        } catch (ConnectException error) {
            // The connection was refused, so the operation did not happen.
            return "\"type\":\"fail\",\"error\":\"refused\"";
        } catch (IOException error) {
            // The outcome is unknown.
            return "\"type\":\"info\",\"error\":\"" + error.getClass().getSimpleName() + "\"";
        }
    }

    public static void main(String[] words) throws IOException {
        var threads = Executors.newCachedThreadPool();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String message = line;
            if (field(message, "type").equals("open")) opened.put(field(message, "client"), message);
            if (!field(message, "type").equals("invoke")) continue;
            threads.execute(() -> {
                try {
                    String result = carry(message);
                    synchronized (System.out) {
                        System.out.println("{\"id\":" + field(message, "id") + "," + result + "}");
                    }
                } catch (Exception error) {
                    error.printStackTrace();
                    System.exit(1);
                }
            });
        }
        threads.shutdown();
    }
}
