/** Container scripts. Each node runs one JVM as broker and controller, and one node may also run a consumer. */
import { workerSource } from './worker.ts';

/** The JVM is tuned for low memory use and fast startup instead of peak performance. */
const common = `
set -eu
PATH=$(dirname "$(ls /usr/lib/jvm/*/bin/javac | head -n 1)"):$PATH
cd /opt/kafka
set -f
jvm='-Xms64m -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable -cp /opt/kafka/libs/*'
jvm="$jvm -Dorg.slf4j.simpleLogger.log.org.apache.kafka.common.config=warn"
`;

/** Formats the storage and creates a class archive during the image build. Both save seconds on every start. */
export const prepareScript = (): string => `${common}
java -Xshare:dump >/dev/null
cat > Worker.java <<'END'
${workerSource()}
END
javac -proc:none -cp 'libs/*' -d classes Worker.java
jar cf libs/worker.jar -C classes .
cat > /tmp/alone.properties <<'END'
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
log.dirs=/tmp/alone
log.cleaner.dedupe.buffer.size=2097152
END
java $jvm kafka.tools.StorageTool format --cluster-id cGl0Y2hwb2xlLWthZmthAA --config /tmp/alone.properties
cp -a /tmp/alone /template
sed -i '/^node.id=/d; /^directory.id=/d' /template/meta.properties
java $jvm -XX:ArchiveClassesAtExit=classes.jsa kafka.Kafka /tmp/alone.properties >/tmp/alone.log 2>&1 &
until grep -qs 'Kafka Server started' /tmp/alone.log; do
  kill -0 $! || { cat /tmp/alone.log; exit 1; }
  sleep 0.2
done
kill $!
wait
rm -r /tmp/alone /tmp/alone.log /tmp/alone.properties
`;

/** Runs a class of Kafka with its arguments. */
export const toolScript = (call: string): string => `${common}java $jvm -XX:SharedArchiveFile=classes.jsa ${call}`;

/** Environment: `ID`, `CONFIG` and `WORKER` (the consumer's arguments, or empty for no consumer). */
export const startScript = `${common}
if [ ! -d /data/kafka ]; then
  rm -rf /data/new
  cp -a /template /data/new
  echo "node.id=$ID" >> /data/new/meta.properties
  find /data/new -exec sync {} +
  mv /data/new /data/kafka
  sync /data
fi
printf '%s\\n' "$CONFIG" > server.properties
jvm="$jvm -XX:SharedArchiveFile=classes.jsa -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Dorg.slf4j.simpleLogger.showDateTime=true"
if [ -n "$WORKER" ]; then java $jvm Worker $WORKER & fi
exec java $jvm kafka.Kafka server.properties
`;
