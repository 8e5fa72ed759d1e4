#!/bin/bash
# Without pitchpole: a primary that is killed with a write that no replica has confirmed crashes at its next start.
# Usage: plain.sh [TARANTOOL]
server=${1:-tarantool}
work=$(mktemp -d)
trap 'kill -9 $(jobs -p); rm -r "$work"' EXIT
cd "$work" && mkdir 1 2 3
cat >node.lua <<'LUA'
local id = arg[1]
box.cfg({ listen = '127.0.0.1:2731' .. id, work_dir = id, log = 'log', wal_mode = 'fsync', feedback_enabled = false,
  replication = { '127.0.0.1:27311', '127.0.0.1:27312', '127.0.0.1:27313' }, read_only = id ~= '1', replication_synchro_quorum = 2 })
if id == '1' and box.space.kv == nil then
  box.schema.user.grant('guest', 'super')
  box.schema.space.create('kv', { is_sync = true }):create_index('key')
  while not require('fio').path.exists('../paused') do require('fiber').sleep(0.1) end
  box.space.kv:replace({ 1 })
end
LUA
for id in 1 2 3; do "$server" node.lua $id & pids[id]=$!; done
sleep 4
kill -9 "${pids[2]}" "${pids[3]}"
touch paused
sleep 1
kill -9 "${pids[1]}"
for id in 2 3; do "$server" node.lua $id & done
timeout 8 "$server" node.lua 1 2>&1 | grep -m1 'Segmentation fault' || grep -m1 'Segmentation fault' 1/log || echo 'no crash'
