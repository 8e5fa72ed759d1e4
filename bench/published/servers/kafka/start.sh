cat >/tmp/kafka.properties <<END
process.roles=broker,controller
node.id=${NODE#n}
controller.quorum.voters=1@n1:9093,2@n2:9093,3@n3:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://$NODE:9092
controller.listener.names=CONTROLLER
log.dirs=/data/kafka
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
replica.lag.time.max.ms=4000
log.cleaner.dedupe.buffer.size=4194304
END
java=(java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlog4j2.level=INFO -cp '/opt/server/libs/*')
if [ ! -f /data/kafka/meta.properties ]; then
  "${java[@]}" kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAQ -c /tmp/kafka.properties
  sync
fi
exec "${java[@]}" kafka.Kafka /tmp/kafka.properties
