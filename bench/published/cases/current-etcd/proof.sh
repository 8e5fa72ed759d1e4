#!/usr/bin/env bash
# A member starts its periodic compaction before it has started itself. If its initial corruption check takes longer than the
# retention, as it does while two peers hang, the first compaction panics.
set -eu
folder=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null || true; rm -rf "$folder"' EXIT

start() {
  ./server --name "n$1" --data-dir "$folder/n$1" --auto-compaction-retention 10s --feature-gates InitialCorruptCheck=true \
    --listen-client-urls "http://127.0.0.1:2479$1" --advertise-client-urls "http://127.0.0.1:2479$1" \
    --listen-peer-urls "http://127.0.0.1:2480$1" --initial-advertise-peer-urls "http://127.0.0.1:2480$1" \
    --initial-cluster n1=http://127.0.0.1:24801,n2=http://127.0.0.1:24802,n3=http://127.0.0.1:24803 2>"$folder/n$1.log" &
  pids[$1]=$!
}

for member in 1 2 3; do start $member; done
until grep -q 'ready to serve client requests' "$folder/n1.log" 2>/dev/null; do sleep 0.2; done
kill -STOP "${pids[2]}" "${pids[3]}"
kill -9 "${pids[1]}"
wait "${pids[1]}" 2>/dev/null || true
start 1
timeout 30 tail --pid "${pids[1]}" -f /dev/null || true
grep -q 'v3compactor.*Run' "$folder/n1.log" && echo 'n1 panicked in its compactor' || echo 'n1 did not panic'
