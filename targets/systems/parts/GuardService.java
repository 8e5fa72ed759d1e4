${imports}
import java.net.*;
import java.util.concurrent.Callable;

public class Main {
  static class CallersMistake extends Exception {}

  public static void main(String[] backends) throws Exception {
    // Classes are loaded before the first call counts.
    guarded("warm-up", () -> "ok");
    for (var backend : backends) call(backend, "ready");
    Http.serve(words -> switch (words[0]) {
      case "call" -> "\"" + guarded(words[1], () -> call(words[1], words[2])) + "\"";
      case "open" -> java.util.Arrays.stream(backends).filter(Main::isOpen).count();
      default -> true;
    });
  }

  static String call(String backend, String route) throws Exception {
    var connection = (HttpURLConnection) new URL("http://" + backend + ":${servicePort}/" + route).openConnection();
    connection.setRequestMethod("POST");
    connection.setConnectTimeout(1000);
    connection.setReadTimeout(Integer.getInteger("timeoutMs"));
    int status = connection.getResponseCode();
    var text = new String((status == 200 ? connection.getInputStream() : connection.getErrorStream()).readAllBytes());
    if (status == 400) throw new CallersMistake();
    if (status != 200) throw new Exception(text);
    return "ok";
  }

${members}
}
