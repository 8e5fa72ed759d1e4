# A kill between the creation of a log file and its first resize makes the next start fail. The start after that works.
. ./crash.sh
new_disk ext4
start ./server
call write '{"rows": {"a": "1"}}'
crash
start kill_at ftruncate 000002.vlog ./server || true
first=$(start ./server) || true
start ./server
echo "$first; after another start: $(call read '{"keys": ["a"]}')"
