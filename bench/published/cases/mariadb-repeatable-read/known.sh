#!/bin/bash
# Delays the server's writes, reads a row whose commit is waiting for the redo log, and kills the server. It needs root and strace.
set -eu
container=$(docker run -d --network none --hostname n1 -v "$PWD:/app:ro" "$IMAGE" bash /app/start.sh)
trap 'docker rm -f "$container" >/dev/null' EXIT
sql() { docker exec "$container" mariadb --no-defaults --skip-column-names -e "$1"; }
await_server() {
  for _ in $(seq 120); do
    sql 'use test' 2>/dev/null && return
    sleep 1
  done
  return 1
}

await_server
sql 'create table test.numbers (n int primary key) stats_persistent=0; insert into test.numbers values (1)'
# Background work that waits for the log could hold a lock that the reader needs.
sleep 15
strace -f -qq -o /dev/null -e trace=pwrite64 -e inject=pwrite64:delay_enter=10s -p "$(docker inspect -f '{{.State.Pid}}' "$container")" &
sleep 2
sql 'insert into test.numbers values (2)' 2>/dev/null &
sleep 2
before=$(sql 'select count(*) from test.numbers')
docker kill "$container" >/dev/null
wait
docker start "$container" >/dev/null
await_server
echo "Another session saw $before rows before the kill, and $(sql 'select count(*) from test.numbers') after it."
