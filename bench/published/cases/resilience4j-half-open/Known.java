public class Known {
  public static void main(String[] args) throws Exception {
    Server.breaker.transitionToOpenState();
    Thread.sleep(2200);
    int trials = 0;
    while (trials < 10 && Server.breaker.tryAcquirePermission()) trials++;
    System.out.println((trials > 2 ? "BUG: " : "OK: ") + trials + " trials admitted at once, with 2 configured");
  }
}
