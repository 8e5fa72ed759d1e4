import com.netflix.evcache.*;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

public class Main {
  public static void main(String[] arguments) throws Exception {
    var cache = new EVCache.Builder().setAppName("CACHE").setDefaultTTL(3600).build();
    Http.serve(words -> {
      if (words[0].equals("read")) return Objects.requireNonNull(cache.<String>get(words[1]), "a miss");
      var latch = cache.set(words[1], words[2], EVCacheLatch.Policy.ALL);
      latch.await(300, TimeUnit.MILLISECONDS);
      int taken = latch.getSuccessCount();
      if (taken < Integer.parseInt(arguments[0])) throw new IllegalStateException("only " + taken + " zones have it");
      return true;
    });
  }
}
