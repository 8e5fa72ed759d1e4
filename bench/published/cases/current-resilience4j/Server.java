import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import java.time.Duration;

public class Server {
  static final Bulkhead pool = Bulkhead.of("pay", BulkheadConfig.custom()
      .maxConcurrentCalls(4).maxWaitDuration(Duration.ofSeconds(1)).fairCallHandlingStrategyEnabled(true).build());

  public static void main(String[] args) throws Exception {
    Serve.serve(key -> pool.executeRunnable(() -> Serve.charge(key, 3000)));
  }
}
