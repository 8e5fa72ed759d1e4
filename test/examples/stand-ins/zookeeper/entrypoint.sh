# Like the official image: writes zoo.cfg and myid from the variables, and keeps the snapshots apart from the log.
set -euo pipefail

[ -f /conf/zoo.cfg ] || printf '%s\n' dataDir=/data "dataLogDir=${ZOO_DATA_LOG_DIR:-/datalog}" "tickTime=${ZOO_TICK_TIME:-2000}" \
  "initLimit=${ZOO_INIT_LIMIT:-5}" "syncLimit=${ZOO_SYNC_LIMIT:-2}" admin.enableServer=false \
  ${ZOO_SERVERS:-server.1=localhost:2888:3888;2181} ${ZOO_CFG_EXTRA:-} >/conf/zoo.cfg
[ -f /data/myid ] || echo "${ZOO_MY_ID:-1}" >/data/myid
exec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${JVMFLAGS:-} -Dzookeeper.jmx.log4j.disable=true \
  -cp '/opt/zookeeper/libs/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
