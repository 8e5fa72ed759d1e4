public class Proof {
  static boolean call(RuntimeException outcome) {
    try {
      Server.breaker.executeRunnable(() -> { if (outcome != null) throw outcome; });
      return true;
    } catch (RuntimeException error) {
      return false;
    }
  }

  public static void main(String[] args) throws Exception {
    for (int i = 0; i < 6; i++) call(new RuntimeException());
    Thread.sleep(2200);
    for (int i = 0; i < 2; i++) call(new Serve.ClientError());
    for (int i = 0; i < 5; i++) call(null);
    Thread.sleep(5000);
    System.out.println((call(null) ? "OK" : "BUG") + ": " + Server.breaker.getState() + " 5 s after the dependency recovered");
  }
}
