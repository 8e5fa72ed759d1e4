#!/bin/bash
# Shows the bug without pitchpole, on loopback.
# It is a race, so repeat it if the standby has the row.
set -u
PATH=$PWD/env/bin:$PATH
folder=$(mktemp -d) && cd "$folder"
as=()
[ "$(id -u)" = 0 ] && chown nobody . && as=(setpriv --reuid nobody --regid nogroup --clear-groups)
control() { "${as[@]}" pg_ctl -s -w -D "$1" -l "$1.log" "${@:2}"; }
start() { control "$1" -o "-h 127.0.0.1 -p $2 -k $folder -c wal_buffers=64kB -c wal_writer_delay=10s -c wal_keep_size=64MB -c wal_retrieve_retry_interval=1s" start; }
sql() { psql -XAtq -h 127.0.0.1 -p "$1" -U postgres -c "$2"; }
trap 'control standby -m immediate stop; control primary -m immediate stop; rm -rf "$folder"' EXIT
"${as[@]}" initdb -N -U postgres -A trust --wal-segsize 1 primary >/dev/null
start primary 27431
sql 27431 'create table t (v int)'
"${as[@]}" pg_basebackup -N -h 127.0.0.1 -p 27431 -U postgres -D standby -R -c fast
start standby 27432
# One large record crosses into the next segment, and its end is only in memory when the primary crashes.
sql 27431 "select pg_logical_emit_message(true, 'x', repeat('y', 1500000)), pg_sleep(8)" >/dev/null 2>&1 &
sleep 3
control primary -m immediate stop
start primary 27431
sql 27431 "insert into t values (1); select pg_switch_wal()" >/dev/null
sql 27431 "select pg_logical_emit_message(true, 'x', repeat('z', 3000000))" >/dev/null
sleep 10
echo "rows at the standby: $(sql 27432 'select count(*) from t') of 1"
grep -m 1 contrecord standby.log
