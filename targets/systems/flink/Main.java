import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.*;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

public class Main {
  static final List<String> output = new CopyOnWriteArrayList<>();
  static volatile Producer<String, String> producer;

  public static class Count extends RichMapFunction<String, String> {
    public String map(String number) throws Exception {
      if (isMark(number)) return number;
      var count = getRuntimeContext().getState(new ValueStateDescriptor<>("count", Integer.class));
      count.update(count.value() == null ? 1 : count.value() + 1);
      return "[" + number + "," + count.value() + "]";
    }
  }

  static boolean isMark(String record) {
    return record.startsWith("mark");
  }

  public static void main(String[] arguments) throws Exception {
    Http.serve(words -> switch (words[0]) {
      case "add" -> send(words[1]);
      case "read" -> readAll();
      default -> producer != null;
    });
    var config = GlobalConfiguration.loadConfiguration("/tmp");
    new StandaloneSessionClusterEntrypoint(config).startCluster();
    Map<String, Object> options = Map.of("bootstrap.servers", arguments[0], "isolation.level", "read_committed", "auto.offset.reset", "earliest");
    try (var admin = Admin.create(options)) {
      if (admin.listTopics().names().get().isEmpty()) {
        admin.createTopics(List.of(new NewTopic("in", 1, (short) 1), new NewTopic("out", 1, (short) 1))).all().get();
      }
    }
    submit(new StreamExecutionEnvironment(config), arguments[0], Long.parseLong(arguments[1]), DeliveryGuarantee.valueOf(arguments[2]));
    producer = new KafkaProducer<>(options, new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(options, new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(new TopicPartition("out", 0)));
    while (true) consumer.poll(Duration.ofSeconds(1)).forEach(record -> output.add(record.value()));
  }

  static void submit(StreamExecutionEnvironment job, String broker, long checkpointMs, DeliveryGuarantee guarantee) throws Exception {
    if (checkpointMs > 0) job.enableCheckpointing(checkpointMs);
    var source = KafkaSource.<String>builder().setBootstrapServers(broker).setTopics("in").setGroupId("count")
        .setValueOnlyDeserializer(new SimpleStringSchema())
        .setStartingOffsets(OffsetsInitializer.committedOffsets(OffsetResetStrategy.EARLIEST))
        .setProperty("enable.auto.commit", String.valueOf(checkpointMs == 0)).setProperty("auto.commit.interval.ms", "500");
    var records = KafkaRecordSerializationSchema.<String>builder().setTopic("out").setValueSerializationSchema(new SimpleStringSchema());
    var sink = KafkaSink.<String>builder().setBootstrapServers(broker).setRecordSerializer(records.build())
        .setDeliveryGuarantee(guarantee).setTransactionalIdPrefix("count").setProperty("transaction.timeout.ms", "600000");
    job.fromSource(source.build(), WatermarkStrategy.noWatermarks(), "in")
        .keyBy(number -> isMark(number) ? 0 : Integer.parseInt(number) % ${keys}).map(new Count()).sinkTo(sink.build());
    job.executeAsync("count");
  }

  static long send(String record) throws Exception {
    return producer.send(new ProducerRecord<>("in", record)).get().offset();
  }

  // Only once a mark has come through: what still waits its turn is not lost.
  static Object readAll() throws Exception {
    var mark = "mark" + UUID.randomUUID();
    send(mark);
    for (int look = 0; look < 160; look++) {
      if (output.contains(mark)) return output.stream().filter(record -> !isMark(record)).toList();
      Thread.sleep(50);
    }
    throw new IllegalStateException("the job has not come to the end of its input");
  }
}
