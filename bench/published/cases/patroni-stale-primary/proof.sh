#!/bin/bash
# Shows the bug without pitchpole, on loopback.
# Only the two Patroni processes are paused, one after the other.
set -u
export PATH=$PWD/../beside/bin:/usr/bin:/bin PYTHONPATH=$PWD/site
folder=$(mktemp -d) && cd "$folder"
as=()
[ "$(id -u)" = 0 ] && chown nobody . && as=(setpriv --reuid nobody --regid nogroup --clear-groups)
trap 'kill -CONT $(jobs -p); kill $(jobs -p); wait; rm -rf "$folder"' EXIT
etcd --data-dir etcd --listen-client-urls http://127.0.0.1:27470 --advertise-client-urls http://127.0.0.1:27470 --listen-peer-urls http://127.0.0.1:27479 2>etcd.log &
start() {
  cat >"$1.yml" <<END
{ scope: test, name: n$1, etcd3: { host: "127.0.0.1:27470" }, watchdog: { mode: "off" },
  restapi: { listen: "127.0.0.1:2748$1", connect_address: "127.0.0.1:2748$1" },
  bootstrap: { dcs: { ttl: 10, loop_wait: 2, retry_timeout: 3, synchronous_mode: true }, initdb: [no-sync] },
  postgresql: { listen: "127.0.0.1:2747$1", connect_address: "127.0.0.1:2747$1", data_dir: "$folder/$1", pgpass: "$folder/$1.pass", basebackup: [{ checkpoint: fast }],
    parameters: { unix_socket_directories: "$folder" }, authentication: { replication: { username: replicator }, superuser: { username: postgres } } } }
END
  "${as[@]}" python3 -m patroni "$1.yml" >"$1.log" 2>&1 &
}
await() { for _ in $(seq 90); do grep -qs "$2" "$1.log" && return; sleep 1; done; echo "n$1 never logged: $2"; tail -n 5 "$1.log"; exit 2; }
sleep 2
start 1; first=$!
await 1 'the leader with the lock'
start 2; second=$!
await 1 'standby status assigned'
sleep 3
kill -STOP $first
await 2 'the leader with the lock'
psql -Xq -h 127.0.0.1 -p 27472 -U postgres -c 'create table acknowledged ()'
sleep 3
kill -STOP $second
sleep 13
lines=$(wc -l <1.log)
kill -CONT $first
sleep 8
echo "the leader key: $(ETCDCTL_API=3 etcdctl --endpoints 127.0.0.1:27470 get --print-value-only /service/test/leader)"
echo "n1 has the table: $(psql -XAt -h 127.0.0.1 -p 27471 -U postgres -c "select to_regclass('acknowledged') is not null")"
tail -n "+$lines" 1.log | grep -iE -m 3 'acquired|timeline|demot'
