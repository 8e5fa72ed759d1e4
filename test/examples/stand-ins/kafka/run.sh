# Like Apache's image: each variable KAFKA_A_B is the property a.b. As there, the default folder of the log is on no volume.
set -euo pipefail

{
  echo 'log.dirs=/tmp/kafka-logs'
  echo 'log.cleaner.dedupe.buffer.size=4194304'
  for variable in "${!KAFKA_@}"; do
    name=${variable#KAFKA_}
    name=${name,,}
    [[ $name == *_opts ]] || echo "${name//_/.}=${!variable}"
  done
} >/tmp/server.properties
java=(java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlog4j2.level=WARN -cp '/opt/kafka/libs/*')
[[ -v KAFKA_ZOOKEEPER_CONNECT ]] ||
  "${java[@]}" kafka.tools.StorageTool format --ignore-formatted -t "${CLUSTER_ID:-5L6g3nShT-eMCtK--X86sw}" -c /tmp/server.properties
exec "${java[@]}" kafka.Kafka /tmp/server.properties
