#!/bin/bash
# Shows the bug without pitchpole, on loopback.
# The second of two servers wins each election. Its name resolves only some seconds after its start.
set -u
jars=$PWD/jars
folder=$(mktemp -d) && cd "$folder"
trap 'kill $(jobs -p); wait; rm -rf "$folder"' EXIT
start() {
  mkdir "$1" && echo "$1" >"$1/myid"
  printf '%s\n' tickTime=300 initLimit=10 syncLimit=5 "dataDir=$folder/$1" "clientPort=2744$1" clientPortAddress=127.0.0.1 admin.enableServer=false \
    server.1=z1:27451:27461 server.2=z2:27452:27462 >"$1.cfg"
  java -Xmx64m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djdk.net.hosts.file=hosts -Dsun.net.inetaddr.negative.ttl=0 \
    -Dzookeeper.electionPortBindRetry=100 -cp "$jars/*" org.apache.zookeeper.server.quorum.QuorumPeerMain "./$1.cfg" >"$1.log" 2>&1 &
}
echo '127.0.0.1 z1 localhost' >hosts
start 2
for _ in $(seq 60); do grep -q LOOKING 2.log && break; sleep 0.5; done
echo '127.0.0.1 z2' >>hosts
start 1
sleep 25
exec 3<>/dev/tcp/127.0.0.1/27442 && echo srvr >&3 && grep -E 'Mode|not currently' <&3
echo "failed attempts to bind: $(grep -c "Couldn't bind" 2.log)"
