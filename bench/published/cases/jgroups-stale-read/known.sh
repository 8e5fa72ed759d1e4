#!/usr/bin/env bash
# On loopback, the leader is paused until another is elected. That one is killed, and the first resumes. The two that are left never serve.
nodes=(127.0.78.1 127.0.78.2 127.0.78.3) data=$(mktemp -d)
declare -A pids
trap 'kill -9 "${pids[@]}"; wait; rm -r "$data"' EXIT
ask() { curl -s --noproxy '*' -m 3 "http://$1:8080/$2"; }
# Prints the first of the nodes whose status has the text.
await() {
  for _ in {1..120}; do
    for node in "${@:2}"; do [[ $(ask "$node" status) == *"$1"* ]] && echo "$node" && return; done
    sleep 0.5
  done
  return 1
}
for node in "${nodes[@]}"; do
  java -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true -Dlisten="$node" -Ddata="$data" -cp '.:jars/*' \
    Server "$node" "$(IFS=,; echo "${nodes[*]}")" >/dev/null 2>&1 &
  pids[$node]=$!
  await members "$node" >/dev/null || exit
done
first=$(await '"leads":true' "${nodes[@]}") || exit
echo "a write at the start: $(ask "$first" put/key/1)"
kill -STOP "${pids[$first]}"
second=$(await '"leads":true' ${nodes[@]/$first}) || exit
echo "a write at the second leader: $(ask "$second" put/key/1)"
kill -9 "${pids[$second]}"
unset "pids[$second]"
kill -CONT "${pids[$first]}"
for ((end = SECONDS + 70; SECONDS < end;)); do
  ask "$first" put/key/2 >/dev/null &
  sleep 0.5
done
for node in "${!pids[@]}"; do printf '%s answers a write with %s; ' "$(ask "$node" status)" "$(ask "$node" put/key/2)"; done
