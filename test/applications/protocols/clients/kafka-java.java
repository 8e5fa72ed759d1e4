// The newest versions of the messages, which name a topic by its ID: compression, a repeated commit, and an abort.
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

class Client {
  public static void main(String[] args) throws Exception {
    var config = new HashMap<String, Object>(Map.of(
      "bootstrap.servers", "127.0.0.1:" + args[0], "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN",
      "sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required username=ann password=hunter2;",
      "group.id", "mail", "group.protocol", "consumer", "auto.offset.reset", "earliest", "enable.auto.commit", false));
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("payments", "payment-1", "paid")).get();
    }
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("payments"));
      consumer.poll(Duration.ofMinutes(1));
      consumer.commitSync();
      consumer.commitSync();
    }
    config.putAll(Map.of("transactional.id", "mail", "compression.type", "gzip"));
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("payments", "undone")).get();
      producer.abortTransaction();
    }
  }
}
