import com.sun.net.httpserver.*;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Worker {
  static final Path file = Path.of("/data/done");

  public static void main(String[] arguments) throws Exception {
    boolean commitsFirst = Boolean.parseBoolean(arguments[2]);
    boolean skipsRepeats = Boolean.parseBoolean(arguments[3]);
    if (!Files.exists(file)) Files.createFile(file);
    var done = new HashSet<>(Files.readAllLines(file));
    var questions = new LinkedBlockingQueue<HttpExchange>();
    var server = HttpServer.create(new InetSocketAddress(${workerPort}), 0);
    server.createContext("/", questions::add);
    server.start();
    Map<String, Object> options = Map.of(
        "bootstrap.servers", arguments[0], "group.id", "${workerGroup}", "enable.auto.commit", false, "auto.offset.reset", "earliest",
        "session.timeout.ms", 3000, "heartbeat.interval.ms", 500, "metadata.max.age.ms", 1000);
    var consumer = new KafkaConsumer<>(options, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(arguments[1]));
    while (true) {
      try {
        var records = consumer.poll(Duration.ofMillis(100));
        if (commitsFirst) consumer.commitSync();
        for (var record : records) {
          var line = "[\"" + record.key() + "\"," + record.value() + "]";
          if (record.key() == null || (!done.add(line) && skipsRepeats)) continue;
          Thread.sleep(25); // The time that the work takes.
          Files.write(file, List.of(line), StandardOpenOption.APPEND);
        }
        if (!commitsFirst) consumer.commitSync();
        if (!questions.isEmpty() && isAtTheEnd(consumer)) answer(questions.remove());
      } catch (KafkaException error) {
        error.printStackTrace();
      }
    }
  }

  static boolean isAtTheEnd(Consumer<String, String> consumer) {
    var ends = consumer.endOffsets(consumer.assignment()).entrySet();
    return !ends.isEmpty() && ends.stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }

  static void answer(HttpExchange question) {
    try (question) {
      var body = Files.readAllLines(file).toString().getBytes();
      question.sendResponseHeaders(200, body.length);
      question.getResponseBody().write(body);
    } catch (IOException error) {
      System.err.println("Not answered: " + error);
    }
  }
}
