/** Systems for the JVM: one JDK below all their images, and a few lines of HTTP for the programs of ours that start them. */
import type { ImageRecipe } from '../../../harness/core/model/target.ts';
import { servicePort } from './http.ts';
import { writeFile } from './shell.ts';

export const jdk: ImageRecipe = {
  name: 'jdk',
  packages: ['default-jdk-headless'],
  prepare: 'ln -sf /usr/lib/jvm/default-java/bin/{java,javac,jar} /usr/local/bin && java -Xshare:dump',
};

/** What these systems reach into. */
const opened = [
  ...['java.io', 'java.nio', 'java.net', 'java.lang', 'java.lang.reflect', 'java.util', 'java.util.concurrent'],
  ...['java.util.concurrent.atomic', 'sun.nio.ch', 'sun.net.util', 'jdk.internal.misc', 'jdk.internal.ref'],
].map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`);

const command = (name: string, archive: string): string =>
  [
    'java -Xms128m -Xmx320m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable',
    `-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:${archive}=/opt/${name}/classes.jsa`,
    '-Djava.net.preferIPv4Stack=true -Dsun.net.inetaddr.negative.ttl=0 -Dsun.net.httpserver.nodelay=true',
    ...opened,
    `-cp '/opt/${name}/libs/*'`,
  ].join(' ');

/** Small and quick to start rather than fast in the long run. */
export const java = (name: string): string => command(name, 'SharedArchiveFile');

/** For one run while the image is made: the archive of classes that it leaves shortens every later start. */
export const archivingJava = (name: string): string => command(name, 'ArchiveClassesAtExit');

/** `/write/k0/7` comes as its three words; what is returned has to print as JSON. */
const httpSource = `
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

public interface Http {
  Object answer(String[] words) throws Exception;

  static void serve(Http service) throws Exception {
    var server = HttpServer.create(new InetSocketAddress(${servicePort}), 256);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> {
      int status = 200;
      Object answer;
      try {
        answer = service.answer(exchange.getRequestURI().getPath().substring(1).split("/"));
      } catch (Exception error) {
        status = 500;
        answer = error;
      }
      try (exchange) {
        var body = String.valueOf(answer).getBytes();
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
      }
    });
    server.start();
  }
}`;

interface JvmImage {
  readonly jars: readonly string[];
  /** Of the class `Main`, which may use `Http`. */
  readonly source: string;
  /** Lines for bash, in `/opt/<name>`, once that is compiled. */
  readonly prepare?: readonly string[];
}

export const jvmImage = (name: string, { jars, source, prepare = [] }: JvmImage): ImageRecipe => ({
  name,
  upon: jdk,
  packages: [],
  jars,
  prepare: [
    `set -e; cd /opt/${name}`,
    writeFile('Http.java', httpSource),
    writeFile('Main.java', source),
    "javac -J-XX:TieredStopAtLevel=1 -proc:none -nowarn -cp 'libs/*' -d classes *.java",
    'jar cf libs/main.jar -C classes .',
    ...prepare,
  ].join('\n'),
});

/** `memory` of such a container. */
export const jvmMemory = 1024 * 1024 * 1024;
