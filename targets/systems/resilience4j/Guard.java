import io.github.resilience4j.circuitbreaker.*;
import io.github.resilience4j.ratelimiter.*;
import java.time.Duration;

  static final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.of(CircuitBreakerConfig.custom()
      .slidingWindowSize(Integer.getInteger("window"))
      .waitDurationInOpenState(Duration.ofMillis(${openMs}))
      .permittedNumberOfCallsInHalfOpenState(Integer.getInteger("probes"))
      .automaticTransitionFromOpenToHalfOpenEnabled(Boolean.getBoolean("automaticTransition"))
      .ignoreException(error -> Boolean.getBoolean("ignoresMistakes") && error instanceof CallersMistake)
      .build());
  static final RateLimiter limiter = RateLimiter.of("all", RateLimiterConfig.custom()
      .limitRefreshPeriod(Duration.ofMillis(Integer.getInteger("periodMs")))
      .limitForPeriod(${limit} * Integer.getInteger("periodMs") / 1000)
      .timeoutDuration(Duration.ZERO)
      .build());

  static String guarded(String backend, Callable<String> call) throws Exception {
    if (Boolean.getBoolean("limits")) return limiter.acquirePermission() ? "ok" : "${limitedError}";
    try {
      return breakers.circuitBreaker(backend).executeCallable(call);
    } catch (CallNotPermittedException rejection) {
      return "open";
    }
  }

  static boolean isOpen(String backend) {
    return breakers.circuitBreaker(backend).getState() == CircuitBreaker.State.OPEN;
  }
