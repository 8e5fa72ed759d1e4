// The calls of `java-client.config.ts`, through Kafka's own producer and consumer with their default retries.
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

class Calls {
  private static final TopicPartition partition = new TopicPartition("test", 0);
  private static volatile boolean hasTopic;

  private final String address;
  private KafkaProducer<String, String> producer;
  private KafkaConsumer<String, String> consumer;

  Calls(String address, int timeoutMs) throws Exception {
    this.address = address;
    if (hasTopic) return;
    var topic = new NewTopic(partition.topic(), 1, (short) 3).configs(Map.of("min.insync.replicas", "2"));
    var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address));
    try {
      admin.createTopics(List.of(topic)).all().get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException error) {
      if (!(error.getCause() instanceof TopicExistsException)) throw error;
    } finally {
      admin.close(Duration.ZERO);
    }
    hasTopic = true;
  }

  void close() {
    if (producer != null) producer.close(Duration.ZERO);
    if (consumer != null) consumer.close();
  }

  Object perform(Protocol.Request request) throws Exception {
    return request.action.equals("append") ? append(request) : poll(request);
  }

  private long append(Protocol.Request request) throws Exception {
    if (producer == null) {
      Map<String, Object> settings = Map.of("bootstrap.servers", address, "max.block.ms", request.timeoutMs / 2);
      producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
    var record = new ProducerRecord<String, String>(partition.topic(), 0, null, request.input.getAsString());
    return producer.send(record).get(request.timeoutMs / 2, TimeUnit.MILLISECONDS).offset();
  }

  private List<Object> poll(Protocol.Request request) throws Exception {
    if (consumer == null) {
      Map<String, Object> settings =
          Map.of("bootstrap.servers", address, "auto.offset.reset", "none", "fetch.max.wait.ms", 10);
      consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
      consumer.assign(List.of(partition));
    }
    var half = Duration.ofMillis(request.timeoutMs / 2);
    var page = new ArrayList<Object>();
    // An empty result of `poll` may also be a timeout, so it cannot stand for the end of the log.
    if (request.input.getAsLong() >= consumer.endOffsets(List.of(partition), half).get(partition)) return page;
    consumer.seek(partition, request.input.getAsLong());
    for (var record : consumer.poll(half)) page.add(Map.of("offset", record.offset(), "value", record.value()));
    if (page.isEmpty()) throw new java.util.concurrent.TimeoutException("no record came in time");
    return page;
  }
}
