import com.netflix.hystrix.*;
import com.netflix.hystrix.exception.*;

  static String guarded(String backend, Callable<String> call) {
    var setter = HystrixCommand.Setter.withGroupKey(HystrixCommandGroupKey.Factory.asKey(Boolean.getBoolean("ownPools") ? backend : "all"))
        .andCommandKey(HystrixCommandKey.Factory.asKey(backend))
        .andThreadPoolPropertiesDefaults(HystrixThreadPoolProperties.Setter().withCoreSize(Integer.getInteger("threads")))
        .andCommandPropertiesDefaults(HystrixCommandProperties.Setter()
            .withExecutionTimeoutEnabled(false)
            .withCircuitBreakerRequestVolumeThreshold(Integer.getInteger("window"))
            .withCircuitBreakerSleepWindowInMilliseconds(2000));
    try {
      return new HystrixCommand<String>(setter) {
        protected String run() throws Exception {
          try {
            return call.call();
          } catch (CallersMistake mistake) {
            throw Boolean.getBoolean("ignoresMistakes") ? new HystrixBadRequestException("400") : mistake;
          }
        }
      }.execute();
    } catch (HystrixRuntimeException error) {
      return switch (error.getFailureType()) {
        case SHORTCIRCUIT -> "open";
        case REJECTED_THREAD_EXECUTION -> "full";
        default -> throw error;
      };
    }
  }

  static boolean isOpen(String backend) {
    var breaker = HystrixCircuitBreaker.Factory.getInstance(HystrixCommandKey.Factory.asKey(backend));
    return breaker != null && breaker.isOpen();
  }
